// Values of the usual size, whose grey shape is shown while the answer is on its way.
import { PlaceNowSchema } from "../../api/generated/heat_pb";
import { message } from "../../api/numbers";

const of = (value: number) => ({ value, meters: 100, oldestAt: Date.now(), newestAt: Date.now() });

export const EXAMPLE = message(PlaceNowSchema, {
  powerKw: of(1_000),
  flowM3PerHour: of(30),
  supplyCelsius: of(70),
  returnCelsius: of(40),
  deltaTKelvin: of(30),
});
