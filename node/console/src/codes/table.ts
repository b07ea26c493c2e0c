// The shape of the tables that are generated from protocol/codes.
import type { Translated } from "../language/words";

export type Parameters = Readonly<Record<string, string>>;

export interface Coded {
  code: string;
  parameters: Parameters;
}

/** Without `en` the English is the cluster's own sentence. */
export interface Wording {
  /** It counts only if each of these parameters has one of these values. */
  when?: Readonly<Record<string, readonly string[]>>;
  en?: string;
  zh?: string;
  de?: string;
  remedyEn?: string;
  remedyZh?: string;
  remedyDe?: string;
}

/** By code. The first wording that counts and has the text is used. */
export type Table = Readonly<Record<string, readonly Wording[]>>;

/** By the kind of a finding. */
export type Labels = Readonly<Record<string, Readonly<Record<"name" | "chart" | "value" | "expected", Translated<string>>>>>;

/** By a keyword of the API. */
export type Words = Readonly<Record<string, Translated<string>>>;
