// The cluster's events in the language of the page.
import type { Event } from "../api/generated/admin_pb";
import { EVENTS } from "./generated/catalogue";
import { capital } from "./problems";
import { say } from "./say";

export const eventText = (event: Event): string => say(EVENTS, event) ?? capital(event.text);
