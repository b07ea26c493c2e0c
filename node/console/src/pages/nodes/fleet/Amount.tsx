import { ValueInput } from "../../../parts/ValueInput";

interface Props {
  label: string;
  value: number;
  min: number;
  max?: number;
  onChange: (value: number) => void;
}

/** A whole number to type. The field says what is wrong with it before anything is sent. */
export function Amount({ label, value, min, max, onChange }: Props) {
  return (
    <ValueInput
      label={label}
      kind="whole"
      required
      min={String(min)}
      max={max?.toString()}
      value={String(value || "")}
      onValue={(text) => onChange(Number(text))}
    />
  );
}
