import { expect, test } from "vitest";
import { MeterExplanationSchema } from "../../../api/generated/billing_pb";
import { message } from "../../../api/numbers";
import { bands, heightOf } from "./axis";
import { kindOf, listed } from "./readings";

const MONTH = Array.from({ length: 30 }, (_, day) => 50_000 + 30 * day);

/** The part of the height that the ordinary readings get. */
const roomOfMonth = (others: number[]) => {
  const scale = bands([...MONTH, ...others]);
  return heightOf(scale, MONTH.at(-1)!) - heightOf(scale, MONTH[0]!);
};

test("an ordinary register has one even scale, also over a month of silence", () => {
  expect(bands([...MONTH, 51_770])).toEqual([{ least: 50_000, most: 51_770, bottom: 0, top: 1 }]);
});

test.each([
  ["a spike", [99_999_999]],
  ["a false zero and a spike", [0, 99_999_999]],
  ["many different spikes", [1e6, 2e6, 3e6, 4e6, 5e6, 6e6, 7e6, 8e6]],
  ["a lasting jump", [900_000, 900_030, 900_060]],
  ["a reset", [0, 30, 60]],
])("%s leaves the other readings at least half of the height", (_, others) => {
  expect(roomOfMonth(others)).toBeGreaterThan(0.5);
});

test("a frozen register lies in the middle", () => {
  expect(heightOf(bands([7, 7, 7]), 7)).toBe(0.5);
});

test("every value lies within the drawing, and a larger one lies higher", () => {
  let seed = 1;
  const random = () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
  for (let round = 0; round < 300; round++) {
    const values = [...new Set(Array.from({ length: 1 + (round % 40) }, () => Math.floor(10 ** (9 * random()))))].sort((a, b) => a - b);
    const scale = bands(values);
    const heights = values.map((value) => heightOf(scale, value));
    expect(
      heights.every((height, index) => height >= 0 && height < 1 + 1e-9 && height > (heights[index - 1] ?? -1)),
      values.join(),
    ).toBe(true);
  }
});

test("the readings of a row keep their telegram and get today's verdict, and of the others only the unusual ones are listed", () => {
  const reading = (at: number, verdict: string, source = "polled") => ({ at, value: at, verdict, source });
  const meter = message(MeterExplanationSchema, {
    rows: [{ readings: [{ ...reading(4, "used"), raw: Uint8Array.of(0x68) }] }],
    curve: [reading(1, "used"), reading(2, "ignored"), reading(3, "used"), reading(4, "replaced"), reading(4, "used", "manual")],
  });
  const found = listed(meter, ({ at }) => at === 3).map((one) => [one.at, kindOf(one), one.raw.length]);
  expect(found).toEqual([
    [2, "ignored", 0],
    [3, "used", 0],
    [4, "replaced", 1],
    [4, "manual", 0],
  ]);
});
