// The little of a browser that modules look at when they are loaded: unit tests run without one.
import { vi } from "vitest";

vi.stubGlobal("navigator", { language: "en" });
vi.stubGlobal("location", new URL("https://node.test/today"));
vi.stubGlobal("document", { documentElement: { dataset: {} } });
vi.stubGlobal("localStorage", undefined);
