// Chooses, shows and removes an issuer's logo. The cluster checks the file.
import { base64Encode } from "@bufbuild/protobuf/wire";
import { useRef } from "preact/hooks";
import { w } from "./words";

const PNG_FIRST_BYTE = 0x89;

export function LogoField({ logo, onLogo }: { logo: Uint8Array; onLogo: (logo: Uint8Array) => void }) {
  const input = useRef<HTMLInputElement>(null);
  const chosen = async (event: Event & { currentTarget: HTMLInputElement }) => {
    const file = event.currentTarget.files?.[0];
    // The same file can be chosen again after it was changed.
    event.currentTarget.value = "";
    if (file) onLogo(new Uint8Array(await file.arrayBuffer()));
  };
  const hasLogo = logo.length > 0;
  return (
    <div class="field">
      <span>{w.logo}</span>
      <input ref={input} type="file" accept="image/png,image/jpeg" hidden onChange={chosen} />
      <div class="row wrap">
        {hasLogo && <img class="billing-logo" alt={w.logo} src={`data:image/${logo[0] === PNG_FIRST_BYTE ? "png" : "jpeg"};base64,${base64Encode(logo)}`} />}
        <button type="button" class="btn" onClick={() => (hasLogo ? onLogo(new Uint8Array()) : input.current?.click())}>
          {hasLogo ? w.removeLogo : w.chooseLogo}
        </button>
      </div>
      <small class="tiny faint">{w.logoHint}</small>
    </div>
  );
}
