// What a scan looks for, as the fields of its form. An empty one leaves the choice to the cluster.
export type ScanFields = Record<"methods" | "from" | "to" | "mask" | "digits", string>;

export const scanFields = ({ methods = "", from = "", to = "", mask = "", digits = "" }: Partial<ScanFields>): ScanFields => ({
  methods,
  from,
  to,
  mask,
  digits,
});

export function scanRequest(fields: Partial<ScanFields>) {
  const { methods, from, to, mask, digits } = scanFields(fields);
  const address = (text: string) => (text ? Number(text) : undefined);
  return { methods: methods.split(" ").filter(Boolean), from: address(from), to: address(to), mask: mask.trim().toUpperCase(), hexDigits: digits === "hex" };
}
