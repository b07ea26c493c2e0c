// A tariff as the text of its price list. The cluster tries it on some homes before it is saved.
import { useEffect, useState } from "preact/hooks";
import { api } from "../../../api/client";
import type { Tariff, TariffTrial } from "../../../api/generated/billing_pb";
import { ABSENT, ifMatch } from "../../../api/ifMatch";
import { remarksText } from "../../../codes/bills";
import { period } from "../../../format/days";
import { decimal } from "../../../format/number";
import { words } from "../../../language/words";
import { Ask, STAY } from "../../../parts/Ask";
import { saveFile } from "../../../parts/csvFile";
import { Field } from "../../../parts/Field";
import { pathText } from "../../../parts/placeNames";
import { w as billing } from "../words";

export const w = words({
  open: ["Price list…", "价目表…", "Preisliste…"],
  add: ["Add a price list…", "添加价目表…", "Preisliste hinzufügen…"],
  title: ["Price list", "价目表", "Preisliste"],
  sub: [
    "Each [[charge]] is a line of the statement. With another first day, the list follows the present one.",
    "每个 [[charge]] 对应账单上的一行。若修改起始日期，该价目表将接续现有价目表。",
    "Jedes [[charge]] ist eine Zeile der Abrechnung. Mit einem anderen ersten Tag folgt die Liste auf die bisherige.",
  ],
  file: ["Open a file", "打开文件", "Datei öffnen"],
  text: ["Text", "内容", "Text"],
  download: ["Download", "下载", "Herunterladen"],
  tryIt: ["Try it on some homes", "用部分住户试算", "An einigen Wohnungen erproben"],
  save: ["Save", "保存", "Speichern"],
  paid: ["Paid", "已缴", "Gezahlt"],
  wouldPay: ["Would pay", "试算金额", "Würde zahlen"],
  noHomes: ["It selects no home with a meter.", "未选中任何装表住户。", "Sie wählt keine Wohnung mit Zähler aus."],
  hasList: ["Charges by a price list", "按价目表计费", "Posten nach Preisliste"],
});

const EXAMPLE = `name = "town"
from = ${new Date().getFullYear()}-01-01
currency = "EUR"

[[charge]]
name = "Energy"
basis = "heat"
unit = "MWh"
price = 95

[[charge]]
name = "Capacity"
basis = "capacity"
per = "year"
bands = [{ up_to = 20, price = 40 }, { amount = 160, price = 32 }]
`;

/** Without `known`, a new one is added. */
export function PriceList({ known, onClose }: { known?: Tariff; onClose: () => void }) {
  const [text, setText] = useState(known ? "" : EXAMPLE);
  const [trial, setTrial] = useState<TariffTrial>();
  const edit = (text: string) => {
    setText(text);
    setTrial(undefined);
  };
  useEffect(() => {
    if (known) api.billing.exportTariff({ name: known.name, from: known.from }).then((file) => edit(file.text), onClose);
  }, []);
  const tryIt = async () => {
    setTrial(await api.billing.tryTariff({ file: new TextEncoder().encode(text) }));
    return STAY;
  };
  const tariff = trial?.tariff;
  // With another name or first day, it is a further tariff.
  const replaced = known?.name === tariff?.name && known?.from === tariff?.from ? known : undefined;
  const save = tariff && ((reason: string) => api.billing.setTariff(tariff, ifMatch(replaced?.etag ?? ABSENT, reason)));
  return (
    <Ask title={w.title} sub={w.sub} leave={billing.cancel} act={save ? w.save : w.tryIt} onAct={save ?? tryIt} onClose={onClose}>
      <Field label={w.file} class="ask">
        <input type="file" name="file" accept=".toml,.txt" onChange={(event) => void event.currentTarget.files?.[0]?.text().then(edit)} />
      </Field>
      <Field label={w.text} class="ask">
        <textarea class="in lines mono" name="list" rows={14} required spellcheck={false} value={text} onInput={(event) => edit(event.currentTarget.value)} />
      </Field>
      <button type="button" class="btn bare" onClick={() => saveFile(`${known?.name ?? "price-list"}.toml`, [text], "application/toml")}>
        {w.download}
      </button>
      <div role="status">{trial && <Trial trial={trial} />}</div>
    </Ask>
  );
}

function Trial({ trial }: { trial: TariffTrial }) {
  if (trial.homes.length === 0) return <p class="dim">{w.noHomes}</p>;
  return (
    <table class="tbl">
      <thead>
        <tr>
          <th>{period(trial)}</th>
          <th class="num">{w.paid}</th>
          <th class="num">
            {w.wouldPay} <span class="u">{trial.tariff?.currency}</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {trial.homes.map(({ statement, paid }) => (
          <tr key={statement?.key}>
            <td>
              {statement && pathText(statement)}
              <span class="under">{remarksText(statement?.problems ?? [])}</span>
            </td>
            <td class="num nowrap">{decimal(paid)}</td>
            <td class="num nowrap">{decimal(statement?.total ?? "")}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
