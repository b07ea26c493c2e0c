import { counted, number } from "../../format/number";
import { words } from "../../language/words";

export const w = words({
  // the answer
  readAt: (at: string) => [`Read at ${at}`, `最近抄读：${at}`, `Abgelesen am ${at}`],
  silent: (since: string, reason: string) => [
    `Not read since ${since}: ${reason}.`,
    `自 ${since} 起缺抄：${reason}。`,
    `Nicht abgelesen seit ${since}: ${reason}.`,
  ],
  old: (at: string) => [`The values are from ${at}.`, `显示的是 ${at} 的数值。`, `Die Werte sind vom ${at}.`],
  off: ["Disabled: not polled", "已停用，不抄读", "Deaktiviert: wird nicht abgefragt"],
  byHand: ["It is read by hand: no reading is due", "人工抄表，不自动抄读", "Er wird von Hand abgelesen: Keine Abfrage ist fällig"],
  never: ["No recent readings", "最近几天没有读数", "Keine aktuellen Ablesungen"],

  removed: [
    "This meter was removed. Its readings are kept, and count in bills.",
    "该热表已删除。其读数仍保留，并计入账单。",
    "Dieser Zähler wurde entfernt. Seine Ablesungen bleiben erhalten und zählen in Abrechnungen.",
  ],

  // values
  energy: ["Energy", "热量", "Energie"],
  temperature: ["Temperature", "温度", "Temperatur"],
  pressure: ["Pressure", "压力", "Druck"],
  supplyEnd: ["supply", "供水", "Vorlauf"],
  returnEnd: ["return", "回水", "Rücklauf"],
  roomEnd: ["room", "室温", "Raum"],
  targetEnd: ["set", "设定", "Soll"],

  // radio
  reception: ["Reception", "无线接收", "Empfang"],
  allHeard: ["All senders", "全部设备", "Alle Sender"],
  lastHeard: ["Last heard", "最近收到", "Zuletzt empfangen"],
  lastMessage: ["Last message", "最近报文", "Letzte Nachricht"],
  gateway: ["Gateway", "网关", "Gateway"],
  signal: ["Signal", "信号", "Signal"],
  notHeard: [
    "Not heard since the nodes started. Check its address, and whether a gateway is in range.",
    "节点启动以来未收到该表的报文。请核对地址，并确认附近有网关。",
    "Seit dem Start der Knoten nicht empfangen. Prüfen Sie die Adresse und ob ein Gateway in Reichweite ist.",
  ],
  silentNodes: [
    "A node does not respond: what was heard only there is missing.",
    "有节点没有响应：仅由其收到的报文未列出。",
    "Ein Knoten antwortet nicht: Was nur dort empfangen wurde, fehlt.",
  ],
  closeByRadio: [
    "The valve gets the command after its next message. Heating stops when it has closed.",
    "阀门在下一次上报后收到指令，关闭后停止供热。",
    "Das Ventil erhält den Befehl nach seiner nächsten Nachricht. Sobald es geschlossen ist, wird nicht mehr geheizt.",
  ],
  openByRadio: [
    "The valve gets the command after its next message. Heating starts when it has opened.",
    "阀门在下一次上报后收到指令，打开后开始供热。",
    "Das Ventil erhält den Befehl nach seiner nächsten Nachricht. Sobald es offen ist, wird geheizt.",
  ],
  exchangedByHand: ["The exchange is recorded.", "换表已记录。", "Der Tausch ist erfasst."],
  exchangedByRadio: [
    "The exchange is recorded. The first reading comes with the new device's next message.",
    "换表已记录。新表下一次上报后即有读数。",
    "Der Tausch ist erfasst. Die erste Ablesung kommt mit der nächsten Nachricht des neuen Geräts.",
  ],
  lastTelegram: ["Last telegram", "最近一条报文", "Letztes Telegramm"],

  // charts
  span: ["Time range", "时间范围", "Zeitraum"],
  day: ["24 hours", "24 小时", "24 Stunden"],
  week: ["7 days", "7 天", "7 Tage"],
  month: ["30 days", "30 天", "30 Tage"],
  year: ["1 year", "1 年", "1 Jahr"],
  fromTo: (from: string, to: string, zone: string) => [
    `${from} to ${to}, ${zone}`,
    `${from} 至 ${to}，${zone}`,
    `${from} bis ${to}, ${zone}`,
  ],
  anHour: (unit: string) => [`${unit} per hour`, `${unit}/小时`, `${unit} pro Stunde`],
  aDay: (unit: string) => [`${unit} per day`, `${unit}/天`, `${unit} pro Tag`],
  aMonth: (unit: string) => [`${unit} per month`, `${unit}/月`, `${unit} pro Monat`],
  together: (amount: string, hours: number) => [`${amount} in ${hours} h`, `${hours} 小时共 ${amount}`, `${amount} in ${hours} h`],
  gap: (slots: number, reason: string) => [
    `${counted(slots, "slot")} missed, ${reason}`,
    `缺抄 ${number(slots)} 次，${reason}`,
    `${counted(slots, "Termin", "Termine")} verpasst, ${reason}`,
  ],
  gapDays: (days: number) => [
    `${counted(days, "day")} not read`,
    `${number(days)} 天没有读数`,
    `${counted(days, "Tag", "Tage")} nicht abgelesen`,
  ],
  gapShort: (slots: number) => [`${number(slots)} missed`, `缺 ${number(slots)} 次`, `${number(slots)} verpasst`],
  missedAs: (reason: string) => [`missed: ${reason}`, `缺抄：${reason}`, `verpasst: ${reason}`],
  chartLabel: (gaps: number) => [
    `Energy, power, flow and temperatures over time, with ${gaps ? counted(gaps, "gap") : "no gap"}`,
    `热量、功率、流量和温度曲线，${gaps ? `有 ${number(gaps)} 处缺口` : "没有缺口"}`,
    `Energie, Leistung, Durchfluss und Temperaturen im Verlauf, ${gaps ? `mit ${counted(gaps, "Lücke", "Lücken")}` : "ohne Lücke"}`,
  ],
  noCurves: [
    "The charts could not be loaded. Reload the page.",
    "图表加载失败，请刷新页面。",
    "Die Diagramme konnten nicht geladen werden. Laden Sie die Seite neu.",
  ],
  nothing: ["No readings in this period.", "该时段没有读数。", "Keine Ablesungen in diesem Zeitraum."],

  // consumption
  byDay: ["Consumption by day", "每日用量", "Verbrauch je Tag"],
  byMonth: ["Consumption by month", "每月用量", "Verbrauch je Monat"],
  dayColumn: ["Day", "日期", "Tag"],
  monthColumn: ["Month", "月份", "Monat"],
  used: ["Used", "用量", "Verbrauch"],
  status: ["Status", "状态", "Status"],

  // slots
  slots: ["Slots", "抄读记录", "Ablesetermine"],
  onTime: ["on time", "按时", "pünktlich"],
  late: ["late", "延迟", "verspätet"],
  filled: ["backfilled", "补抄", "nachgeholt"],
  missed: ["missed", "缺抄", "verpasst"],

  // the last answer
  lastAnswer: ["Last response", "最近一次应答的报文", "Letzte Antwort"],
  about: (at: string, node: string, line: string, bytes: number) => [
    `${at}, ${node}, line ${line}, ${bytes} bytes`,
    `${at}，${node}，线路 ${line}，${bytes} 字节`,
    `${at}, ${node}, Linie ${line}, ${bytes} Bytes`,
  ],

  // what can be done
  readNow: ["Read now", "立即抄读", "Jetzt ablesen"],
  reading: ["Reading…", "正在抄读…", "Wird abgelesen…"],
  closeValve: ["Close valve…", "关阀…", "Ventil schließen…"],
  openValve: ["Open valve…", "开阀…", "Ventil öffnen…"],
  moving: ["Valve is moving…", "阀门动作中…", "Ventil fährt…"],
  closeTitle: (meter: string) => [`Close the valve of ${meter}?`, `关闭 ${meter} 的阀门？`, `Ventil von ${meter} schließen?`],
  openTitle: (meter: string) => [`Open the valve of ${meter}?`, `打开 ${meter} 的阀门？`, `Ventil von ${meter} öffnen?`],
  closeText: (power: string | undefined) => [
    `${power ? `Current heating power is ${power}. ` : ""}Heating stops when the valve has closed, usually within a minute.`,
    `${power ? `当前供热功率 ${power}。` : ""}阀门关闭后停止供热，一般在一分钟内。`,
    `${power ? `Die Heizleistung beträgt gerade ${power}. ` : ""}Sobald das Ventil geschlossen ist, meist binnen einer Minute, wird nicht mehr geheizt.`,
  ],
  openText: [
    "Heating starts when the valve has opened, usually within a minute.",
    "阀门打开后开始供热，一般在一分钟内。",
    "Sobald das Ventil offen ist, meist binnen einer Minute, wird geheizt.",
  ],
  noAnswer: [
    "This meter is not responding. The command may not reach it.",
    "该热表目前无应答，指令可能无法送达。",
    "Dieser Zähler antwortet nicht. Der Befehl erreicht ihn vielleicht nicht.",
  ],
  leaveOpen: ["Keep open", "保持打开", "Offen lassen"],
  leaveClosed: ["Keep closed", "保持关闭", "Geschlossen lassen"],
  close: ["Close valve", "关闭阀门", "Ventil schließen"],
  open: ["Open valve", "打开阀门", "Ventil öffnen"],

  // the valve
  valve: ["Valve", "阀门", "Ventil"],
  isOpen: ["open", "开", "offen"],
  isClosed: ["closed", "关", "geschlossen"],
  isThrottled: (percent: number) => [`${percent} % open`, `开度 ${percent} %`, `${percent} % offen`],
  isFaulty: ["fault", "故障", "Störung"],
  isMoving: (now: string, order: string) => [`${now}, ${order}`, `${now}，${order}`, `${now}, ${order}`],
  closing: ["closing", "正在关闭", "schließt"],
  opening: ["opening", "正在打开", "öffnet"],
  setting: ["moving", "正在调节", "fährt"],
  asSeen: (at: string) => [`Reported at ${at}`, `${at} 热表上报`, `Gemeldet am ${at}`],
  queued: ["Queued", "已排队", "Wartet"],
  running: (node: string) => [`Running on ${node}`, `${node} 正在执行`, `Läuft auf ${node}`],
  runs: ["Running", "执行", "Läuft"],
  readBack: ["Read back from the meter", "回读确认", "Vom Zähler zurücklesen"],
  seen: (state: string) => [`Read back: ${state}`, `回读确认：${state}`, `Zurückgelesen: ${state}`],
  ended: (state: string, detail: string) => [
    `${state}${detail && `: ${detail}`}`,
    `${state}${detail && `：${detail}`}`,
    `${state}${detail && `: ${detail}`}`,
  ],
  failedCommand: (action: string, at: string, end: string) => [`${action}, ${at} · ${end}`, `${action}（${at}）· ${end}`, `${action}, ${at} · ${end}`],
  mayLeave: (at: string) => [
    `You may leave this page. The command expires at ${at}.`,
    `可以离开此页面。${at} 之后不再执行该指令。`,
    `Sie können diese Seite verlassen. Der Befehl verfällt: ${at}.`,
  ],
  cancel: ["Cancel", "取消", "Abbrechen"],

  // commands
  commands: ["Commands", "指令", "Befehle"],
  noCommands: ["No recent commands.", "最近没有向该热表发送指令。", "Keine Befehle in letzter Zeit."],

  // about
  ratingFactor: ["Rating factor", "修正系数", "Bewertungsfaktor"],
  aboutTitle: ["About this meter", "热表信息", "Über diesen Zähler"],
  address: ["Address", "地址", "Adresse"],
  identity: ["Serial number", "应答表号", "Seriennummer"],
  model: ["Model", "型号", "Modell"],
  byAnswer: ["auto-detected", "按应答识别", "automatisch erkannt"],
  line: ["Line", "线路", "Linie"],
  read: ["Schedule", "抄表计划", "Zeitplan"],
  by: ["Schedule source", "依据", "Herkunft des Zeitplans"],
  own: ["its own schedule", "该表自己的计划", "eigener Zeitplan"],
  byLine: ["its line", "线路的计划", "seine Linie"],
  byDefault: ["the default", "默认计划", "Standard"],
  byPolicy: (name: string) => [`policy ${name}`, `策略 ${name}`, `Richtlinie ${name}`],
  next: ["Next reading", "下次抄读", "Nächste Ablesung"],
  nothingDue: ["nothing is due", "无", "nichts fällig"],
  clock: ["Meter clock", "热表时钟", "Uhr des Zählers"],
  doubts: ["Quality flags", "质量标记", "Qualitätshinweise"],

  // changing it
  edit: ["Edit…", "编辑…", "Bearbeiten…"],
  exchange: ["Exchange…", "换表…", "Tauschen…"],
  exchangeTitle: (meter: string) => [`Exchange the device of ${meter}`, `更换 ${meter} 的表具`, `Gerät von ${meter} tauschen`],
  exchangeText: [
    "The meter keeps its name, location and readings. A bill has one row for each device.",
    "热表的名称、位置和读数不变，账单中新旧表具各占一行。",
    "Der Zähler behält Name, Ort und Ablesungen. Eine Abrechnung hat eine Zeile je Gerät.",
  ],
  exchangeAct: ["Exchange", "换表", "Tauschen"],
  exchanged: [
    "The exchange is recorded. Choose Read now to check the new device.",
    "换表已记录。请点击“立即抄读”检查新表。",
    "Der Tausch ist erfasst. Prüfen Sie das neue Gerät mit „Jetzt ablesen“.",
  ],
  newAddress: ["New address", "新地址", "Neue Adresse"],
  newSerial: ["New serial number", "新表号", "Neue Seriennummer"],
  newRadioAddress: ["New serial number or radio address", "新表号或无线地址", "Neue Seriennummer oder Funkadresse"],
  newKey: ["Key of the new device", "新表密钥", "Schlüssel des neuen Geräts"],
  newKeyHint: [
    "32 hex digits. Leave it empty if the device sends clear text, or its key is saved already.",
    "32 位十六进制数。如新表不加密或密钥已保存，可不填。",
    "32 Hexadezimalziffern. Lassen Sie das Feld leer, wenn das Gerät unverschlüsselt sendet oder sein Schlüssel schon hinterlegt ist.",
  ],
  calibration: ["Calibration valid until", "检定有效期至", "Geeicht bis"],
  oldCalibration: ["The old device's date is removed.", "旧表的日期将被删除。", "Das Datum des alten Geräts entfällt."],
  exchanges: ["Exchanges", "换表记录", "Zählerwechsel"],
  exchangedOn: (day: string, serial: string) => [
    `${day}: exchanged${serial && ` for ${serial}`}`,
    `${day}：换表${serial && `，新表号 ${serial}`}`,
    `${day}: getauscht${serial && ` gegen ${serial}`}`,
  ],
  exchangeValues: (last: string, first: string) => [
    `The old device ended at ${last}, and the new one began at ${first}.`,
    `旧表止数 ${last}，新表起数 ${first}。`,
    `Endstand des alten Geräts ${last}, Anfangsstand des neuen ${first}.`,
  ],
  otherDevice: (at: string, serial: string) => [
    `${at}: first reading of the device ${serial}`,
    `${at}：首次抄到表具 ${serial}`,
    `${at}: erste Ablesung des Geräts ${serial}`,
  ],
  valuesText: [
    "Enter the heat on both displays, unless the devices are read just before and after the exchange and report their serial numbers.",
    "请填写新旧两表显示的热量。如果换表前后都能抄到读数，且热表会上报表号，可不填。",
    "Geben Sie beide Zählerstände ein, außer die Geräte werden direkt vor und nach dem Tausch abgelesen und melden ihre Seriennummern.",
  ],
  finalValue: ["Old device, final value", "旧表止数", "Altes Gerät, Endstand"],
  firstValue: ["New device, first value", "新表起数", "Neues Gerät, Anfangsstand"],
  unit: ["Unit", "单位", "Einheit"],
  timeIn: (zone: string) => [`Time, ${zone}`, `时间（${zone}）`, `Zeit, ${zone}`],
  noSuchTime: (time: string) => [
    `The plant's clocks never showed ${time}. Choose another time.`,
    `热网所在时区没有 ${time} 这个时刻，请另选时间。`,
    `Die Zeit ${time} gab es in der Anlage nicht. Wählen Sie eine andere.`,
  ],
  sendBytes: ["Send bytes…", "发送报文…", "Bytes senden…"],
  bytesTitle: (meter: string) => [`Send bytes to ${meter}?`, `向 ${meter} 发送报文？`, `Bytes an ${meter} senden?`],
  bytesText: [
    "They go onto the line once and as they are, so other meters may act on them too. You then see what came back.",
    "报文将原样发送一次，线路上的其他热表也可能响应。随后会显示返回的内容。",
    "Sie gehen einmal und unverändert auf die Linie; auch andere Zähler können darauf reagieren. Danach sehen Sie die Antwort.",
  ],
  hexBytes: ["Bytes in hex", "报文（十六进制）", "Bytes, hexadezimal"],
  bytesAct: ["Send", "发送", "Senden"],
  otherCommands: ["Other commands…", "其他指令…", "Weitere Befehle…"],
  setAddress: ["Set address…", "改写地址…", "Adresse setzen…"],
  addressTitle: (meter: string) => [
    `Write another address into ${meter}?`,
    `改写 ${meter} 的表内地址？`,
    `Eine andere Adresse in ${meter} schreiben?`,
  ],
  addressText: [
    "The device is told its new address. Polling follows once it responds there. To correct only the entry, choose Edit.",
    "新地址将写入表具，确认在新地址应答后按新地址抄读。如只需更正登记的地址，请使用“编辑”。",
    "Das Gerät erhält seine neue Adresse. Die Abfrage folgt, sobald es dort antwortet. Um nur den Eintrag zu korrigieren, wählen Sie „Bearbeiten“.",
  ],
  addressAct: ["Set address", "改写地址", "Adresse setzen"],
  remove: ["Remove…", "删除…", "Entfernen…"],
  removeTitle: (meter: string) => [`Remove ${meter}?`, `删除 ${meter}？`, `${meter} entfernen?`],
  removeText: [
    "It is no longer polled. Its readings are kept, and count in bills. If another device takes its place, choose Exchange.",
    "删除后不再抄读，已有读数保留并计入账单。如果是更换表具，请使用“换表”。",
    "Er wird nicht mehr abgefragt. Seine Ablesungen bleiben erhalten und zählen in Abrechnungen. Ersetzt ihn ein anderes Gerät, wählen Sie „Tauschen“.",
  ],
  removeAct: ["Remove meter", "删除热表", "Zähler entfernen"],

  // switching it off
  switchOff: ["Disable…", "停用…", "Deaktivieren…"],
  switchOn: ["Enable…", "启用…", "Aktivieren…"],
  offTitle: (meter: string) => [`Disable ${meter}?`, `停止抄读 ${meter}？`, `${meter} deaktivieren?`],
  offText: [
    "It is not polled until you enable it again. Its readings are kept.",
    "重新启用前不再抄读，已有读数保留。",
    "Er wird nicht abgefragt, bis Sie ihn wieder aktivieren. Seine Ablesungen bleiben erhalten.",
  ],
  offAct: ["Disable", "停止抄读", "Deaktivieren"],
  leaveOn: ["Keep enabled", "继续抄读", "Aktiv lassen"],
  onTitle: (meter: string) => [`Enable ${meter}?`, `重新抄读 ${meter}？`, `${meter} aktivieren?`],
  onText: ["Polling resumes with its next slot.", "从下一次抄读开始。", "Die Abfrage beginnt wieder mit dem nächsten Termin."],
  onAct: ["Enable", "重新抄读", "Aktivieren"],
  leaveOff: ["Keep disabled", "保持停用", "Deaktiviert lassen"],
});
