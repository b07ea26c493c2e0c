import { expect, test } from "vitest";
import { type ImportReply, ImportReplySchema, ReadListReplySchema } from "../../api/generated/admin_pb";
import { message } from "../../api/numbers";
import { KINDS, type Kind } from "./kinds";
import { planOf } from "./plan";

/** A cluster that knows each address of two digits with zeros in front, and changes all other meters. */
const kind: Kind = {
  ...KINDS.meters,
  import: async (rows): Promise<ImportReply> => {
    const all = rows.map(({ meter }, index) => ({ name: meter!.name, address: meter!.address, row: index + 1 }));
    const lost = all.filter(({ address }) => address.length === 2);
    const errors = lost.map(({ row, address }) => ({ row, column: "address", code: "zeros-lost", parameters: { known: `00${address}` } }));
    const changes = errors.length ? [] : all.map(({ row, name }) => ({ row, name }));
    return message(ImportReplySchema, { errors, changes, updated: changes.length, plan: "p" });
  },
};

const row = (sheet: string, row: number, name: string, address: string) => ({ sheet, row, cells: [name, address], meter: { name, address } });

const list = message(ReadListReplySchema, {
  columns: ["name", "address"],
  rows: [
    row("A", 3, "m1", "345"),
    row("A", 4, "m2", "12"),
    { ...row("B", 2, "m3", "#N/A"), errors: [{ column: "address", message: "an error" }] },
    row("B", 3, "m4", "678"),
  ],
});

test("faults have the sheets and rows of the file, and the changes of the other rows are known all the same", async () => {
  const plan = await planOf(kind, list);
  expect(plan.faults.map(({ sheet, row, name, cell }) => [sheet, row, name, cell])).toEqual([
    ["A", 4, "m2", "12"],
    ["B", 2, "m3", "#N/A"],
  ]);
  expect(plan.changes.map(({ sheet, row, name }) => [sheet, row, name])).toEqual([
    ["A", 3, "m1"],
    ["B", 3, "m4"],
  ]);
});

test("zeros that a spreadsheet has removed are offered", async () => {
  const { faults } = await planOf(kind, list);
  expect(faults.map((fault) => fault.instead)).toEqual(["0012", undefined]);
});
