// What a first user has: `hearth up` in an empty folder, and two gateways with simulated meters behind them.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { HEARTH } from "./demo";

/** The serial numbers of the meters on the line `house`. They have the primary addresses from 1 on. */
export const SERIALS = Array.from({ length: 12 }, (_, index) => String(35_854_901 + index));

const houseMeter = (serial: string, index: number) => `
[[line.meter]]
name = "flat-${serial}"
dialect = "mbus"
address = "${index + 1}"
mbus = { secondary = "${serial}0D130104" }`;

/** The meters of `cellar` hear the master only at 9600 bit/s with even parity. */
const FIELD = `
dir = "field"
[[line]]
name = "cellar"
kind = "rfc2217"
baud = 9600
[[line.meter]]
name = "left"
dialect = "mbus"
address = "123456780D130104"
[[line.meter]]
name = "right"
dialect = "mbus"
address = "876543210D130104"
[[line]]
name = "house"
${SERIALS.map(houseMeter).join("")}
`;

export class EmptyPlant {
  private readonly outer = mkdtempSync(join(tmpdir(), "hearth-console-"));
  private readonly processes: ChildProcess[] = [];
  /** What `hearth up` prints: it works once. */
  link = "";
  /** HOST:PORT of the lines `cellar` and `house`. */
  gateway = "";
  houseGateway = "";

  static async start(): Promise<EmptyPlant> {
    const plant = new EmptyPlant();
    const { outer } = plant;
    writeFileSync(join(outer, "field.toml"), FIELD);
    mkdirSync(join(outer, "plant"));
    try {
      [plant.link] = await Promise.all([
        plant.firstLine(join(outer, "plant"), HEARTH, "up", "--listen", "127.0.0.1:0", "--stop-with-stdin"),
        plant.firstLine(outer, join(dirname(HEARTH), "chaos"), "field", "--config", "field.toml"),
      ]);
    } catch (error) {
      await plant.stop();
      throw error;
    }
    const lines = readFileSync(join(outer, "field/lines.csv"), "utf8");
    plant.gateway = /rfc2217:\/\/([^,]+)/.exec(lines)![1]!;
    plant.houseGateway = /tcp:\/\/([^,]+)/.exec(lines)![1]!;
    return plant;
  }

  /** Writes a file for the browser to upload, and gives its path. */
  file(name: string, text: string): string {
    const path = join(this.outer, name);
    writeFileSync(path, text);
    return path;
  }

  private firstLine(cwd: string, program: string, ...args: string[]): Promise<string> {
    // A machine with a zone of its own, whose days are those of UTC.
    const child = spawn(program, args, { cwd, env: { ...process.env, TZ: "Africa/Abidjan", HEARTH_CONTEXTS: join(this.outer, "contexts.toml") } });
    this.processes.push(child);
    let complaints = "";
    child.stderr.on("data", (more: Buffer) => (complaints += more.toString()));
    return new Promise((resolve, reject) => {
      child.stdout.once("data", (line: Buffer) => resolve(line.toString().trim()));
      child.once("error", reject).once("exit", (code) => reject(new Error(`${program} ended with ${code}:\n${complaints}`)));
    });
  }

  async stop(): Promise<void> {
    await Promise.all(this.processes.map((child) => child.kill("SIGTERM") && once(child, "exit")));
    rmSync(this.outer, { recursive: true, force: true });
  }
}
