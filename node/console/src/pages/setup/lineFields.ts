// A line as the fields of its form, and back.
import type { LineSpec } from "../../api/generated/admin_pb";
import { type ScanFields, scanFields } from "./scanFields";

export const SCHEMES = ["tcp", "serial", "rfc2217", "udp", "modbus-tcp", "dialin"] as const;
export type Scheme = (typeof SCHEMES)[number];

export interface LineFields extends ScanFields {
  name: string;
  scheme: string;
  address: string;
  baud: string;
  parity: string;
  stopBits: string;
  extraAnswerMs: string;
}

/** The columns of an import that the form has. The line's others stay as they are. */
export const COLUMNS = ["name", "endpoint", "baud", "parity", "stop_bits", "extra_answer_ms"];

export function fieldsOf({ name = "", endpoint = "tcp://", baud = 2400, parity = "even", stopBits, extraAnswerMs = 0 }: Partial<LineSpec>): LineFields {
  const [scheme = "", address = ""] = endpoint.split("://");
  return { name, scheme, address, baud: String(baud), parity, stopBits: String(stopBits || 1), extraAnswerMs: String(extraAnswerMs), ...scanFields({}) };
}

/** A whole endpoint or the path of a device may be pasted, whatever connection is chosen. */
export function specOf(fields: LineFields) {
  const address = fields.address.trim();
  const endpoint = address.includes("://") ? address : `${address.startsWith("/") ? "serial" : fields.scheme}://${address}`;
  const numbers = { baud: Number(fields.baud), stopBits: Number(fields.stopBits), extraAnswerMs: Number(fields.extraAnswerMs) };
  return { name: fields.name.trim(), endpoint, parity: fields.parity, ...numbers };
}
