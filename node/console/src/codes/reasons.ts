// Why a line is down or a meter silent, said of the thing: "Gateway 10.20.7.12 refuses connections". All reasons are in
// docs/codes.md.
import { type Both, said } from "../language/words";

export const REASONS: Readonly<Record<string, Both<string>>> = {
  "connection-refused": ["refuses connections", "拒绝连接"],
  "no-such-device": ["does not exist", "设备不存在"],
  "permission-denied": ["may not be opened by hearth", "无权打开"],
  "device-busy": ["is used by another program", "被其他程序占用"],
  unreachable: ["cannot be reached", "无法连接"],
  "unit-not-connected": ["has not called in", "未上线"],
  "channel-failed": ["cannot be used", "通道故障"],
  "line-busy": ["is used by another master", "有其他主站在通信"],
  "waits-for-turn": ["waits for its turn", "排队等待打开"],
  "no-lease": ["is with a node that has no lease", "所属节点没有租约"],
  "no-owner": ["has no owner", "没有归属节点"],
  "no-answer": ["does not answer", "无应答"],
  "answers-garbled": ["answers with noise", "应答杂乱"],
  "line-down": ["was down, and is open again", "曾中断，现已恢复"],
  garbled: ["answers with noise", "应答杂乱"],
  "bad-checksum": ["answers with wrong checksums", "应答校验错误"],
  collision: ["answers together with others", "与其他热表同时应答"],
  "wrong-meter": ["is answered for by another meter", "应答的是另一块表"],
  undecodable: ["is not understood", "应答无法解析"],
  "no-main-register": ["answers without its main register", "应答中缺少主计量值"],
  "no-data": ["acknowledges, and sends no data", "仅确认，不发送数据"],
  "late-answer": ["answers too late", "应答超时后才到达"],
  "wrong-transaction": ["answers with a wrong transaction identifier", "应答的事务标识符不符"],
  refused: ["refuses to answer", "拒绝应答"],
  "silent-backoff": ["does not answer, and is asked less often", "无应答，已减少抄读"],
  "node-dead": ["is dead", "已停止"],
  "node-without-lease": ["has no lease", "没有租约"],
  "node-reads-nothing": ["reads none of its meters", "抄不到任何热表"],
  "not-listed": ["is not listed", "未列出"],
};

/** The code itself where a newer cluster has another one. */
export const reason = (code: string): string => (REASONS[code] ? said(REASONS[code]) : code);
