import { expect, test } from "vitest";
import { withReport } from "./draft";
import { fieldsOf, specOf } from "./lineFields";
import { scanRequest } from "./scanFields";

const NOTHING = { profile: "", fault: "", serial: "", manufacturer: "", freeName: "", registered: "", mayBe: "" };
const meter = (address: string, secondary: string) => ({ ...NOTHING, dialect: "mbus", address, secondary });

test("a meter keeps its key when its primary address is found, and twins have keys of their own", () => {
  const first = withReport([], [meter("A", "A")], false);
  const later = withReport(first, [meter("5", "A"), meter("6", "A")], false);
  expect(later.map(({ key, address }) => [key, address])).toEqual([
    [first[0]?.key, "5"],
    ["mbus A 6", "6"],
  ]);
});

test("what an interrupted scan had found stays until the next one is over", () => {
  const former = withReport([], [meter("A", "A"), meter("B", "B")], false);
  expect(withReport(former, [meter("A", "A")], false)).toHaveLength(2);
  expect(withReport(former, [meter("A", "A")], true)).toHaveLength(1);
});

test("an address gets the scheme of its connection, unless it is a whole endpoint or a device", () => {
  const endpoint = (address: string) => specOf({ ...fieldsOf({}), address }).endpoint;
  expect([" gateway:4001 ", "udp://gateway:4001", "/dev/ttyUSB0"].map(endpoint)).toEqual(["tcp://gateway:4001", "udp://gateway:4001", "serial:///dev/ttyUSB0"]);
  expect(fieldsOf({ endpoint: "serial:///dev/ttyS0" })).toMatchObject({ scheme: "serial", address: "/dev/ttyS0" });
});

test("a scan may begin at address 0, which is not the same as an empty field", () => {
  expect(scanRequest({ from: "0", to: "", mask: " 1234ffff", digits: "hex" })).toEqual({
    methods: [],
    from: 0,
    to: undefined,
    mask: "1234FFFF",
    hexDigits: true,
  });
});
