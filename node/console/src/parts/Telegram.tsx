// A telegram, with what the cluster says of its bytes. Until it does, or if it cannot, the bytes stand alone.
import { useAnswer } from "../api/answer";
import { api } from "../api/client";
import { TelegramPartSchema } from "../api/generated/admin_pb";
import { message } from "../api/numbers";
import { hex } from "../format/hex";
import { Bytes } from "./Bytes";

export function Telegram({ data, dialect = "", profile = "" }: { data: Uint8Array; dialect?: string; profile?: string }) {
  const parts = useAnswer((options) => api.readings.explain({ telegram: data, dialect, profile }, options), [hex(data), dialect, profile]).value?.parts;
  return <Bytes data={data} parts={parts?.length ? parts : [message(TelegramPartSchema, { length: data.length })]} />;
}
