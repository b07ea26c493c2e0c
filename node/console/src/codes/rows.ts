// Errors: of a call, of a file, or of a row of an import. Their codes differ, and each may stand in place of the others.
import type { RowError } from "../api/generated/admin_pb";
import { ERRORS, FILES, ROWS } from "./generated/catalogue";
import { say } from "./say";
import type { Coded } from "./table";

export const errorText = (error: Coded): string | undefined => say(ERRORS, error) ?? say(ROWS, error) ?? say(FILES, error);

export const rowText = (row: Pick<RowError, "message" | "code" | "parameters">): string => errorText(row) ?? row.message;
