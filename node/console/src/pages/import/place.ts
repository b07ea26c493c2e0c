/** A row of a file. */
export interface Place {
  sheet: string;
  row: number;
}

/** As spreadsheets name it: 5, or Building 3!5 */
export const placeText = ({ sheet, row }: Place): string => (sheet ? `${sheet}!${row}` : String(row));
