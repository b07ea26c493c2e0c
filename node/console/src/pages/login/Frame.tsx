import type { ComponentChildren } from "preact";
import { LANGUAGES, speak } from "../../language/words";
import { Logo } from "../../shell/Logo";
import { Days } from "./Days";

interface Props {
  title: string;
  /** Empty: there is none. */
  fault: string;
  onSend: () => Promise<void>;
  children: ComponentChildren;
}

/** What is around the fields of a login. */
export function Frame({ title, fault, onSend, children }: Props) {
  const send = (event: Event) => {
    event.preventDefault();
    void onSend();
  };
  return (
    <main>
      <form onSubmit={send}>
        <p class="mark">
          <Logo />
          hearth
        </p>
        <h1 class="h1">{title}</h1>
        {fault && (
          <p class="note miss" role="alert">
            {fault}
          </p>
        )}
        {children}
        <p class="small row">
          {LANGUAGES.map(([code, name]) => (
            <button key={code} type="button" class="btn bare" lang={code} onClick={() => speak(code)}>
              {name}
            </button>
          ))}
        </p>
      </form>
      <Days />
    </main>
  );
}
