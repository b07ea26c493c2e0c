// What silent meters have in common: its name, and what to do first. All causes are in docs/codes.md.
import { number } from "../format/number";
import { type Both, said } from "../language/words";
import { REASONS } from "./reasons";

type Parameters = Readonly<Record<string, string>>;
interface Cause {
  title: (p: Parameters) => Both<string>;
  step: (p: Parameters) => Both<string>;
}

/** "Line S1 refuses connections" */
const says = (english: string, chinese: string, p: Parameters): Both<string> => {
  const [en, zh] = REASONS[p.reason ?? ""] ?? [`is silent (${p.reason})`, `无应答（${p.reason}）`];
  return [`${english} ${en}`, `${chinese}${zh}`];
};

/** What helps a line, by the reason why it is silent. */
const LINE_STEPS: Readonly<Record<string, Both<string>>> = {
  "connection-refused": ["Check that the gateway serves this port, and nobody else is connected to it", "检查网关端口是否开启、是否被他人占用"],
  "no-such-device": ["Plug the device in, or correct the line's endpoint", "接好设备，或更正线路地址"],
  "permission-denied": ["Let hearth's user open the port: mostly the group dialout may", "授予 hearth 用户打开串口的权限（通常为 dialout 组）"],
  "device-busy": ["End the other program that has the port open", "关闭占用该串口的程序"],
  unreachable: ["Check the power of the gateway and its network", "检查网关的供电和网络"],
  "unit-not-connected": ["Check the unit's power, SIM card and signal", "检查 DTU 的供电、SIM 卡和信号"],
  "line-busy": ["Find the other master and take it off the line", "找到另一台主站并断开"],
  "no-lease": ["Check the network between the node and the leader", "检查节点与主节点之间的网络"],
  "no-answer": ["Check the power of the bus and its wiring", "检查总线供电和接线"],
  "answers-garbled": ["Check baud rate and parity; a gateway in telnet mode needs rfc2217://", "检查波特率和校验位；telnet 模式的网关需使用 rfc2217://"],
  "line-down": ["Wait: its meters are read in their next slots", "稍候：下一次抄读时恢复"],
};
const LOOK: Both<string> = ["Listen to the line", "查看线路报文"];

const METER_STEPS: Readonly<Record<string, Both<string>>> = {
  "no-answer": ["Export the list for the field service", "导出清单，交给现场人员"],
  "wrong-meter": ["Exchanged? Import the new identity", "是否换表？请导入新的表号"],
  "no-main-register": ["Correct its profile, then decode its telegrams again", "请更正型号配置，然后重新解析已存报文"],
  "no-data": ["It may limit its read-outs: read it less often", "该表可能限制抄读次数：请降低抄读频率"],
  "late-answer": ["Raise extra_answer_ms of its line", "请增大线路的 extra_answer_ms"],
  "wrong-transaction": ["Update the server's firmware, or use its transparent mode", "请升级网关固件，或改用透传模式"],
  refused: ["Look at what it says", "查看热表的应答"],
};
const BYTES: Both<string> = ["Look at the bytes: mostly a disturbed cable", "查看报文：多为电缆受干扰"];

const NODE_STEPS: Readonly<Record<string, Both<string>>> = {
  "node-dead": ["Start it again: no other node may hold these lines", "重新启动：其他节点不能接管这些线路"],
  "node-without-lease": ["Check its network to the leader, and its clock", "检查它与主节点之间的网络，以及它的时钟"],
  "node-reads-nothing": ["Check its network to the gateways: other nodes read their meters", "检查它到网关的网络：其他节点抄读正常"],
};

const place = (p: Parameters): string => [p.station, p.community].filter(Boolean).join(" ");
const isOne = (p: Parameters): boolean => p.meters === "1";

export const CAUSES: Readonly<Record<string, Cause>> = {
  "node-silent": {
    title: (p) => says(`Node ${p.name}`, `节点 ${p.name} `, p),
    step: (p) => NODE_STEPS[p.reason ?? ""] ?? ["Look at the node's log", "查看该节点的日志"],
  },
  "lines-without-owner": {
    title: (p) =>
      p.lines === "1"
        ? [`Line ${p.line} has no owner`, `线路 ${p.line} 没有归属节点`]
        : [`${p.lines} lines have no owner, ${p.line} among them`, `${p.lines} 条线路没有归属节点，例如 ${p.line}`],
    step: () => ["See why no node holds it", "查看没有节点接管的原因"],
  },
  "gateway-silent": {
    title: (p) => says(`Gateway ${p.gateway}`, `网关 ${p.gateway} `, p),
    step: () => ["Check its power and its network on site", "到现场检查供电和网络"],
  },
  "line-silent": {
    title: (p) => says(`Line ${p.line}`, `线路 ${p.line} `, p),
    step: (p) => LINE_STEPS[p.reason ?? ""] ?? LOOK,
  },
  "building-silent": {
    title: (p) => [`${place(p)} ${p.building} is silent`.trim(), `${place(p)} ${p.building} 号楼整体无应答`.trim()],
    step: () => ["Look for a loose wire in its riser", "检查管井内的总线接线"],
  },
  "meters-silent": {
    title: (p) =>
      isOne(p)
        ? says(`Meter ${p.meter}`, `热表 ${p.meter} `, p)
        : p.reason === "wrong-meter"
          ? ["Other meters answer", "应答的是另一块表"]
          : p.reason === "no-answer"
            ? ["Single meters are silent", "个别热表无应答"]
            : METER_STEPS[p.reason ?? ""]
              ? says("Each of these meters", "这些热表", p)
              : ["Answers of single meters arrive broken", "个别热表的应答有误"],
    step: (p) => METER_STEPS[p.reason ?? ""] ?? BYTES,
  },
  "model-undecodable": {
    title: (p) =>
      p.profile
        ? [`Answers of the model ${p.profile} are not understood`, `型号 ${p.profile} 的应答无法解析`]
        : ["Answers of unknown models are not understood", "未知型号的应答无法解析"],
    step: () => ["Look at the bytes; the model may need a profile", "查看报文；该型号可能需要配置文件"],
  },
  "meters-not-listed": {
    title: (p) => [`Other meters of node ${p.name}`, `节点 ${p.name} 的其他热表`],
    step: () => ["Fix what is named first: only the number of these is known", "先处理列出的原因：其余只有总数"],
  },
  "causes-not-listed": {
    title: (p) => [`All further causes, ${number(Number(p.lines))} lines`, `其他原因，共 ${p.lines} 条线路`],
    step: () => ["Fix what is named first", "先处理列出的原因"],
  },
};

export interface Coded {
  code: string;
  parameters: Parameters;
}

/** `otherwise` is the cluster's own sentence, for codes of a newer cluster. */
export function causeTitle({ code, parameters }: Coded, otherwise: string): string {
  const known = CAUSES[code];
  return known ? said(known.title(parameters)) : otherwise;
}

export function causeStep({ code, parameters }: Coded, otherwise: string): string {
  const known = CAUSES[code];
  return known ? said(known.step(parameters)) : otherwise;
}
