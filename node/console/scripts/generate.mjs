// Writes src/api/generated, or another directory, from a descriptor set, which comes on standard input:
//     cargo run -p api-messages --example descriptors | node scripts/generate.mjs
// The generator is a plugin of protoc. We ask it as protoc would, so that nobody needs protoc.
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { CodeGeneratorRequestSchema, CodeGeneratorResponseSchema, FileDescriptorSetSchema } from "@bufbuild/protobuf/wkt";

const root = new URL("..", import.meta.url).pathname;
const out = process.argv[2] ?? join(root, "src/api/generated");

const descriptors = fromBinary(FileDescriptorSetSchema, readFileSync(0));
const request = create(CodeGeneratorRequestSchema, {
  fileToGenerate: ["rules.proto", "admin.proto", "billing.proto", "delivery.proto", "heat.proto", "homes.proto", "needs.proto", "profiles.proto", "radio.proto", "settings.proto"],
  parameter: "target=ts",
  protoFile: descriptors.file,
});
const plugin = spawnSync(join(root, "node_modules/.bin/protoc-gen-es"), { input: toBinary(CodeGeneratorRequestSchema, request), maxBuffer: 64 << 20 });
const reply = fromBinary(CodeGeneratorResponseSchema, plugin.stdout);
if (plugin.status !== 0 || reply.error) throw new Error(reply.error || plugin.stderr.toString());

rmSync(out, { recursive: true, force: true });
mkdirSync(out, { recursive: true });
// None of our numbers is above 2^53, so pages need not calculate with BigInt: src/api/numbers.ts converts them.
for (const file of reply.file) writeFileSync(join(out, file.name), file.content.replace(/\bbigint\b/g, "number"));
