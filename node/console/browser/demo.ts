// A real cluster for the tests: `hearth demo` with a few simulated meters, and a user with a password.
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import * as timeline from "./timeline";

/** Built by `make programs`. */
export const HEARTH = process.env.HEARTH_BIN ?? new URL("../../../target/debug/hearth", import.meta.url).pathname;
const SIZE = ["--lines", "3", "--meters", "12", "--serial", "1", "--dialin", "0", "--interval-s", "5", "--history-days", "0"];
/** Two buildings with main meters, households and a past. It is winter there, since a cold building is found only then. */
export const TOWN = ["--lines", "2", "--meters", "16", "--serial", "0", "--dialin", "0", "--history-days", "30", "--climate", "winter"];
const LONGEST = "10m";
/** Just below a test's own timeout, which cannot interrupt a command and would not name it. */
const COMMAND_TIMEOUT_MS = 55_000;

export const USER = "dispatcher";
export const PASSWORD = "correct horse battery";

export class Demo {
  private printed = "";

  private constructor(
    private readonly process: ChildProcess,
    private readonly outer: string,
  ) {
    process.stdout?.on("data", (more: Buffer) => (this.printed += more.toString()));
  }

  /** With a script, three nodes: what happens to them is in the script. `settings` are more of every node's configuration. */
  static async start(script?: string, settings = "", size: readonly string[] = SIZE): Promise<Demo> {
    const outer = mkdtempSync(join(tmpdir(), "hearth-console-"));
    const steps = join(outer, "script");
    writeFileSync(steps, script ?? "");
    const how = script ? ["--nodes", "3", "--script", steps] : ["--nodes", "1", "--exit-after", LONGEST];
    const more = join(outer, "settings");
    writeFileSync(more, settings);
    const args = ["demo", "--keep", join(outer, "demo"), "--settings", more, ...how, ...size, ...(size.includes("--controllers") ? [] : ["--controllers", "0"])];
    const process = spawn(HEARTH, args, { env: Demo.environment(outer), stdio: ["ignore", "pipe", "inherit"] });
    const demo = new Demo(process, outer);
    await demo.prints("first reading stored");
    writeFileSync(join(outer, "password"), PASSWORD);
    demo.addUser(USER, "admin");
    return demo;
  }

  /** With its live screen, on a terminal that `script` gives it. */
  static async onScreen(size: readonly string[]): Promise<Demo> {
    const outer = mkdtempSync(join(tmpdir(), "hearth-console-"));
    const command = `stty cols 160 rows 40 && exec "$HEARTH" demo --keep "$KEEP" --nodes 1 ${size.join(" ")}`;
    const env = { ...Demo.environment(outer), HEARTH, KEEP: join(outer, "demo"), SHELL: "/bin/sh", TERM: "xterm" };
    const demo = new Demo(spawn("script", ["--quiet", "--return", "--flush", "--command", command, "/dev/null"], { env, stdio: ["pipe", "pipe", "inherit"] }), outer);
    await demo.prints("polls/s");
    return demo;
  }

  /** Presses a key on the live screen. */
  press(key: string): void {
    this.process.stdin?.write(key);
  }

  /** Its own logins: nobody's `hearth` is pointed to the demo. */
  private static environment(outer: string): NodeJS.ProcessEnv {
    return { ...process.env, HEARTH_CONTEXTS: join(outer, "contexts.toml") };
  }

  prints(text: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const look = () => this.printed.includes(text) && resolve();
      look();
      this.process.stdout?.on("data", look);
      this.process.on("exit", (code) => reject(new Error(`the demo ended with ${code}:\n${this.printed}`)));
    });
  }

  /** Waits for a line, and gives what the pattern's group has caught. */
  async tells(line: RegExp): Promise<string> {
    while (!line.test(this.printed)) await once(this.process.stdout as Readable, "data");
    return line.exec(this.printed)?.[1] ?? "";
  }

  /** For a shell whose `hearth` is logged in. */
  get environment(): NodeJS.ProcessEnv {
    return Demo.environment(this.outer);
  }

  /** Where it keeps its data. */
  get folder(): string {
    return join(this.outer, "demo");
  }

  hearth(...args: string[]): string {
    timeline.note(`runs hearth ${args.slice(0, 2).join(" ")}`);
    return execFileSync(HEARTH, args, { env: Demo.environment(this.outer), encoding: "utf8", timeout: COMMAND_TIMEOUT_MS });
  }

  addUser(name: string, role: string, area = ""): void {
    this.hearth("user", "set", name, "--role", role, "--area", area, "--password-file", join(this.outer, "password"));
  }

  /** Writes a file that goes with the demo, and gives its path. */
  file(name: string, text: string): string {
    const file = join(this.outer, name);
    writeFileSync(file, text);
    return file;
  }

  importLines(csv: string): void {
    this.hearth("line", "import", this.file("lines.csv", csv));
  }

  /** A file or folder of the first node. */
  ofNode(name: string): string {
    return join(this.outer, "demo/node-1", name);
  }

  /** Where the first node serves the console. */
  get address(): string {
    const config = readFileSync(this.ofNode("config.toml"), "utf8");
    return `https://${/^listen = "(.*)"/m.exec(config)?.[1]}`;
  }

  /** What the demo prints for people: it logs in. */
  get link(): string {
    return /https:\S+#\S+/.exec(this.printed)![0];
  }

  /** Lets the node stand still, or go on: the way to lose a connection that nobody closes. */
  node(signal: "SIGSTOP" | "SIGCONT"): void {
    const config = this.ofNode("config.toml");
    const processes = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
    const serving = processes.find((pid) => {
      const line = existsSync(`/proc/${pid}/cmdline`) ? readFileSync(`/proc/${pid}/cmdline`, "utf8") : "";
      return line.includes("serve") && line.includes(config);
    });
    process.kill(Number(serving), signal);
  }

  async stop(): Promise<void> {
    const isRunning = this.process.exitCode === null && this.process.signalCode === null;
    if (isRunning) {
      if (this.process.stdin) this.press("q");
      else this.process.kill("SIGINT");
      await once(this.process, "close");
    }
    rmSync(this.outer, { recursive: true, force: true });
  }
}
