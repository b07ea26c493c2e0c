// A sentence of the cluster. A command in it is a link where the console has a page for it.
import { type Piece, pieces } from "../codes/commandLine";

function Shown({ text, href, isCommand }: Piece) {
  if (href) return <a class="link" href={href}>{text}</a>;
  return isCommand ? <code class="mono">{text}</code> : <>{text}</>;
}

export function Sentence({ text }: { text: string }) {
  return <>{pieces(text).map((piece, index) => <Shown key={index} {...piece} />)}</>;
}
