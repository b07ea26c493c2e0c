// Who is alive, and may one fail?
import { useState } from "preact/hooks";
import { Access, Cluster, Fleet, type FleetReply, type Machine, type StatusReply } from "../../api/generated/admin_pb";
import { theStatus } from "../../api/status";
import { Act } from "../../parts/Act";
import { Answered } from "../../parts/Answered";
import { Head } from "../../parts/Head";
import { AddNode } from "./AddNode";
import { Below } from "./Below";
import { EXAMPLE } from "./example";
import { FleetPanel } from "./fleet/FleetPanel";
import { LaunchDialog } from "./fleet/Launch";
import { Machines } from "./fleet/Machines";
import { RetireDialog } from "./fleet/Retire";
import { useFleet } from "./fleet/useFleet";
import { w as cloud } from "./fleet/words";
import { NodeTable } from "./NodeTable";
import "./nodes.css";
import { isAlive, spareVoters } from "./spare";
import { w } from "./words";

export function Nodes() {
  const [isAdding, setAdding] = useState(false);
  const [isLaunching, setLaunching] = useState(false);
  const status = theStatus();
  const fleet = useFleet();
  // The page has another shape with a cloud: both come together, unless one fails.
  const isKnown = fleet.value !== undefined || fleet.failure !== undefined;
  const hasCloud = fleet.value?.hasCloud === true;
  return (
    <>
      <Head
        title={w.title}
        answer={status.value && answer(status.value)}
        acts={[Cluster.method.drain, Access.method.createJoinToken]}
      >
        {hasCloud && (
          <Act call={Fleet.method.launch} onClick={() => setLaunching(true)}>
            {cloud.launch}
          </Act>
        )}
        <Act call={Access.method.createJoinToken} look="main" onClick={() => setAdding(true)}>
          {w.add}
        </Act>
      </Head>
      {isAdding && <AddNode hasCloud={hasCloud || !fleet.value} onClose={() => setAdding(false)} />}
      <Answered of={isKnown ? status : { ...status, value: undefined }} example={EXAMPLE}>
        {(status) => (
          <>
            {fleet.value && (hasCloud || fleet.value.machines.length > 0) ? (
              <OnCloud status={status} fleet={fleet.value} onChanged={fleet.again} />
            ) : (
              <NodeTable status={status} />
            )}
            <Below status={status} />
          </>
        )}
      </Answered>
      {isLaunching && fleet.value && (
        <LaunchDialog fleet={fleet.value} onClose={() => setLaunching(false)} onDone={fleet.again} />
      )}
    </>
  );
}

interface OnCloudProps {
  status: StatusReply;
  fleet: FleetReply;
  onChanged: () => void;
}

/** The nodes where some of them may be on machines of the cloud. */
function OnCloud({ status, fleet, onChanged }: OnCloudProps) {
  const [retired, retire] = useState<Machine>();
  return (
    <div class="pane r on-cloud">
      <div>
        <NodeTable status={status} machines={fleet.machines} onRetire={retire} />
        <Machines fleet={fleet} nodes={status.nodes} onRetire={retire} />
      </div>
      <div>
        <FleetPanel fleet={fleet} onChanged={onChanged} />
      </div>
      {retired && (
        <RetireDialog machine={retired} fleet={fleet} status={status} onClose={() => retire(undefined)} onDone={onChanged} />
      )}
    </div>
  );
}

function answer({ nodes }: StatusReply): string {
  const spare = spareVoters(nodes);
  return w.both(w.alive(nodes.filter(isAlive).length, nodes.length), spare ? w.spare(spare) : nodes.length === 1 ? w.onlyNode : w.noSpare);
}
