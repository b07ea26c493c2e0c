import { readFileSync } from "node:fs";
import type { MessageInitShape } from "@bufbuild/protobuf";
import { expect, test } from "vitest";
import { FleetReplySchema, type MachineSchema, NodeHealth, NodeSchema } from "../../../api/generated/admin_pb";
import { message } from "../../../api/numbers";
import { faultText } from "./faults";
import { expectedNodes, inOrder, isChanging, loadPercent, phaseOf } from "./machines";
import { w } from "./words";

const fleet = (machines: MessageInitShape<typeof MachineSchema>[], status: { error?: string; nodes?: number } | undefined = {}) =>
  message(FleetReplySchema, { hasCloud: true, machines, status });

const phases = (reply: ReturnType<typeof fleet>, health = NodeHealth.ALIVE) =>
  reply.machines.map((machine) => phaseOf(machine, reply, [message(NodeSchema, { id: 2, health })]));

test("a machine is said to run only where the leader sees it and its node is alive", () => {
  const running = [{ phase: "running", node: 2 }];
  expect(phases(fleet(running))).toEqual(["running"]);
  expect(phases(fleet(running), NodeHealth.DEAD)).toEqual(["dead"]);
  expect(phases(fleet(running, { error: "no answer" }))).toEqual(["unknown"]);
  expect(phases(fleet([{ phase: "running", node: 2, retiringSince: 1 }]))).toEqual(["draining"]);
});

test("the cluster is asked often while a machine comes or goes, or is about to", () => {
  const running = { phase: "running", node: 2 };
  expect(isChanging(fleet([running]))).toBe(false);
  expect(isChanging(fleet([running, { phase: "booting" }]))).toBe(true);
  expect(isChanging(fleet([{ ...running, retiringSince: 1 }]))).toBe(true);
  const byRules = (action: string) => message(FleetReplySchema, { hasCloud: true, rules: { min: 1 }, status: { action } });
  expect(["grow", "shrink", "stay", ""].map((action) => isChanging(byRules(action)))).toEqual([true, true, false, true]);
  // Nothing changes before the cloud answers again.
  expect(isChanging(fleet([{ phase: "booting" }], { error: "no answer" }))).toBe(false);
  expect(isChanging(message(FleetReplySchema, {}))).toBe(false);
});

test("what needs a look stands first, and machines are in the order of their numbers", () => {
  const machines = fleet([
    { name: "north-10", phase: "running" },
    { name: "north-2", phase: "running" },
    { name: "north-3", phase: "running", node: 2 },
    { name: "north-11", phase: "building" },
    { name: "north-12", phase: "wanted", fault: "cloud-quota" },
  ]);
  const dead = message(NodeSchema, { id: 2, health: NodeHealth.DEAD });
  const names = inOrder(machines, [dead]).map(([machine]) => machine.name);
  expect(names).toEqual(["north-3", "north-12", "north-11", "north-2", "north-10"]);
});

test("machines that have not joined are expected, and those that go are not", () => {
  const machines = [{ phase: "running", node: 2 }, { phase: "wanted" }, { phase: "deleting", retiringSince: 1 }];
  expect(expectedNodes(fleet(machines, { nodes: 3 }))).toBe(4);
});

test("the load is the part of the nodes' capacity that is used", () => {
  expect(loadPercent(312_400, 4, 100)).toBe(78);
});

const source = (name: string) => readFileSync(new URL(`../../../../../crates/fleet/src/${name}`, import.meta.url), "utf8");

test("each phase of a machine and each reason for more or fewer nodes has its text", () => {
  const named = (name: string) => [...source(name).matchAll(/Self::\w+ => "([a-z-]+)"/g)].map(([, code]) => code!);
  const [phases, reasons] = [named("steps.rs"), named("size.rs")];
  expect([phases.length, reasons.length]).toEqual([7, 9]);
  expect(Object.keys(w)).toEqual(expect.arrayContaining([...phases, ...phases.map((phase) => `${phase}Text`), ...reasons]));
});

test("a fault has its own remedy or is retried, and an unknown one stands for itself", () => {
  const text = (fault: string) => faultText(fleet([{ fault }]).machines[0]!);
  expect(text("cloud-quota")).toEqual(["The cloud's quota is used up", expect.stringContaining("larger quota")]);
  expect(text("cloud-later")).toEqual(["cloud-later", "Retrying; retire the machine to give up"]);
});
