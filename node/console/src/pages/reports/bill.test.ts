import { expect, test } from "vitest";
import { BillGroupSchema, BillRowSchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { rowsFile, sorted, sumsFile } from "./bill";

const row = (meter: string, building: string) =>
  message(BillRowSchema, {
    meter,
    labels: { station: "S1", building },
    beginInUnit: "1",
    endInUnit: "3.0036",
    usedInUnit: "2.0036",
    endAt: Date.parse("2026-11-30T16:00:05Z"),
    status: "estimated",
    remarks: [{ code: "of-a-later-release", text: "something new" }],
    from: "2026-11-01",
    to: "2026-12-01",
    account: "A-7",
    group: `S1 / ${building}`,
  });

const ROWS = [row("m10", "10"), row("m3", "2"), row("m2", "2")];
const group = (name: string, rows: number, usedInUnit: string) => message(BillGroupSchema, { name, rows, usedInUnit, unit: "GJ", toCheck: rows });
const GROUPS = [group("S1 / 2", 2, "4.0072"), group("S1 / 10", 1, "2.0036")];

test("rows are in the order in which people go through a plant", () => {
  expect(sorted(ROWS).map(({ meter }) => meter)).toEqual(["m2", "m3", "m10"]);
});

test("the file of rows has the columns and the times of the command line's, and the sum of each row's group", () => {
  const [header = [], first = []] = rowsFile(sorted(ROWS), GROUPS, "GJ", "Asia/Shanghai");
  expect(header.slice(6).join()).toBe(
    "meter,identity,line,begin [GJ],begin read [Asia/Shanghai],end [GJ],end read [Asia/Shanghai],used [GJ],remark,status,from,to,account,group,group total [GJ]",
  );
  expect(first.slice(9).join()).toBe("1,,3.0036,2026-12-01 00:00:05,2.0036,something new,estimated,2026-11-01,2026-12-01,A-7,S1 / 2,4.0072");
  expect(rowsFile(ROWS, [], "GJ", "UTC")[0]?.at(-1)).toBe("account");
});

test("the file of sums ends with the cluster's sum of all rows", () => {
  expect(sumsFile("building", GROUPS, group("", 3, "6.0108")).map((cells) => cells.join())).toEqual([
    "building,rows,used [GJ],to check,without value,held",
    "S1 / 2,2,4.0072,2,0,0",
    "S1 / 10,1,2.0036,1,0,0",
    "total,3,6.0108,3,0,0",
  ]);
});
