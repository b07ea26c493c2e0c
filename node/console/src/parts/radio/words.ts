import { words } from "../../language/words";

export const w = words({
  unnamed: ["unnamed gateway", "未命名网关"],
  snr: (db: number) => [`SNR ${db} dB`, `信噪比 ${db} dB`],

  addKey: ["Add key…", "添加密钥…"],
  addTitle: ["Add a key", "添加密钥"],
  addTitleOf: (meter: string) => [`Add a key for ${meter}`, `为 ${meter} 添加密钥`],
  addText: ["The meter's supplier has it. Once saved, it is never shown again.", "密钥由热表供应商提供，保存后不再显示。"],
  addAct: ["Add key", "添加密钥"],
  saved: (meter: string) => [
    `The key of ${meter} is saved. Its next message shows whether it fits.`,
    `已保存 ${meter} 的密钥，下一条报文到达后即可知道是否匹配。`,
  ],
  cancel: ["Cancel", "取消"],
  scope: ["For", "适用范围"],
  ofMeter: ["one meter", "一块热表"],
  ofManufacturer: ["all meters of a manufacturer", "某厂商的全部热表"],
  ofSource: ["all meters of a source", "某数据源的全部热表"],
  serial: ["Serial number", "表号"],
  serialHint: ["The 8 digits on the meter", "表上的 8 位表号"],
  manufacturer: ["Manufacturer", "厂商"],
  manufacturerHint: ["Three letters, such as KAM", "三个字母，如 KAM"],
  any: ["any", "不限"],
  source: ["Source", "数据源"],
  key: ["Key", "密钥"],
  keyHint: ["32 hex digits, or 16 for Diehl's older meters", "32 位十六进制数；Diehl 旧型号为 16 位"],
});
