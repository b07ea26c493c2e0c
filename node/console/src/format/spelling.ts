// Filters names that the browser already has. Like the cluster's search, it ignores case, accents, apostrophes and the kind of a dash.

/** Accents, apostrophes, quotation marks, and characters without width. */
const SKIPPED = /[\u0300-\u036f]|[\p{Quotation_Mark}\p{Cf}\u02b9-\u02bf`´′″]/gu;
const JOINERS = /[\p{Dash}\s·•‧・]/gu;

const plain = (text: string): string => text.toLowerCase().normalize("NFD").replace(SKIPPED, "").replace(JOINERS, " ");

export const hasText = (name: string, typed: string): boolean => plain(name).includes(plain(typed));
