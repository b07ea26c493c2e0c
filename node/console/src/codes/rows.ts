// What is wrong with a row of an import, and what will not work of it.
import type { RowError } from "../api/generated/admin_pb";
import { inChinese } from "./say";
import { FILES, ROWS } from "./sentences";

export const rowText = ({ message, code, parameters }: Pick<RowError, "message" | "code" | "parameters">): string =>
  inChinese(ROWS, code, parameters) ?? inChinese(FILES, code, parameters) ?? message;
