import { defineConfig } from "vitest/config";

// While developing: the address of a node that answers the calls, such as https://127.0.0.1:7400
const node = process.env.HEARTH ?? "https://127.0.0.1:7400";
const toNode = { target: node, secure: false };

export default defineConfig({
  build: {
    target: "es2022",
    assetsInlineLimit: 0,
    chunkSizeWarningLimit: 1200,
    modulePreload: { polyfill: false },
    // Of everything that is built in.
    license: { fileName: "licences.txt" },
  },
  test: {
    projects: [
      { test: { name: "unit", include: ["src/**/*.test.ts"], setupFiles: "src/testing/browser.ts" } },
      { test: { name: "browser", include: ["browser/*.test.ts"], testTimeout: 60_000, hookTimeout: 120_000 } },
    ],
  },
  server: {
    proxy: { "^/hearth\\.admin\\..*": toNode, "/api/v1": toNode, "/session": toNode, "/push": toNode },
  },
});
