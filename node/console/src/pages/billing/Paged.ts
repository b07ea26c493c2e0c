import { asked } from "../../browser/address";
import { askedPage } from "../../parts/Pager";

/** The part of a list that the address asks for. */
export function wanted(): { search: string; sort: string; offset: number; limit: number } {
  return { search: asked<string>("q", "").trim(), ...askedPage() };
}
