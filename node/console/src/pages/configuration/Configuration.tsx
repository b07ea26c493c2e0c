// The settings of the cluster: all sections, or the form of one.
import { useAnswer } from "../../api/answer";
import { api } from "../../api/client";
import { ListSettingsReplySchema, Settings as Service } from "../../api/generated/settings_pb";
import { message } from "../../api/numbers";
import { lackedRole } from "../../api/rights";
import { Answered } from "../../parts/Answered";
import { Blank } from "../../parts/Blank";
import { Head } from "../../parts/Head";
import "./configuration.css";
import { SectionForm } from "./SectionForm";
import { Sections } from "./Sections";
import { w } from "./words";

const EXAMPLE = message(ListSettingsReplySchema, { sections: ["mysql", "backup", "archive", "alarms", "mail"].map((name) => ({ name })) });

export function Configuration({ name }: { name?: string }) {
  return lackedRole([Service.method.list]) ? <Blank title={w.noRight}>{w.noRightText}</Blank> : <Listed name={name} />;
}

function Listed({ name }: { name?: string }) {
  const listed = useAnswer((options) => api.settings.list({}, options), [name]);
  const section = listed.value?.sections.find((known) => known.name === name);
  if (section && listed.value) return <SectionForm key={name} section={section} etag={listed.value.etag} reload={listed.again} />;
  return (
    <>
      <Head title={w.title} answer={w.answer} />
      <Answered of={listed} example={EXAMPLE}>
        {(reply) => <Sections listed={reply} reload={listed.again} />}
      </Answered>
    </>
  );
}
