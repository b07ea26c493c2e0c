// Marks of readings that may be wrong; docs/reference/quality-flags.md says what they mean.
import { said } from "../language/words";
import { DOUBTS } from "./generated/words";

export const doubtName = (doubt: string): string => (DOUBTS[doubt] ? said(DOUBTS[doubt]) : doubt);
