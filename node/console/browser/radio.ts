// A wireless M-Bus heat meter with an invented number and key, and a gateway that passes its telegrams on.
import { createCipheriv } from "node:crypto";
import { request } from "node:https";

export const SERIAL = "90000417";
export const KEY = "0f1e2d3c4b5a69788796a5b4c3d2e1f0";

/** The manufacturer XYZ, the number, version 1, heat. */
const ADDRESS = Buffer.concat([Buffer.from("3a63", "hex"), Buffer.from(SERIAL, "hex").reverse(), Buffer.from([0x01, 0x04])]);

/** In hex, with a short header and one block in security mode 5. */
export function telegram(access: number, kWh: number): string {
  const plain = Buffer.alloc(16, 0x2f);
  plain.set([0x04, 0x06], 2);
  plain.writeUInt32LE(kWh, 4);
  const cipher = createCipheriv("aes-128-cbc", Buffer.from(KEY, "hex"), Buffer.concat([ADDRESS, Buffer.alloc(8, access)])).setAutoPadding(false);
  const body = Buffer.concat([Buffer.from([0x44]), ADDRESS, Buffer.from([0x7a, access, 0x00, 0x10, 0x05]), cipher.update(plain), cipher.final()]);
  return Buffer.concat([Buffer.from([body.length]), body]).toString("hex");
}

/** Gives the status of the answer. */
export function post(url: string, token: string, message: object): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    // Like the browser, it takes the certificate that the demo has just made.
    const options = { method: "POST", headers: { authorization: `Bearer ${token}` }, rejectUnauthorized: false };
    request(url, options, (answer) => resolve(answer.resume().statusCode))
      .on("error", reject)
      .end(`${JSON.stringify(message)}\n`);
  });
}
