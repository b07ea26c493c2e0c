import { expect, test } from "vitest";
import { willListen } from "../../api/sources";
import { endpointOf, hasBrokerUser } from "./endpoints";

test("an address gets the chosen scheme, unless it has one", () => {
  expect(endpointOf("push", "")).toBe("push://");
  expect(endpointOf("amber", " /dev/ttyUSB0 ")).toBe("amber:///dev/ttyUSB0");
  expect(endpointOf("mqtt", "mqtts://broker.test:8883/up")).toBe("mqtts://broker.test:8883/up");
});

test("a broker has a password only where its endpoint names a user", () => {
  expect(hasBrokerUser("mqtts://app@tenant@broker.test:8883/v3/#")).toBe(true);
  expect(hasBrokerUser("mqtt://broker.test:1883/v3/app@tenant/devices/+/up")).toBe(false);
  expect(hasBrokerUser("push://")).toBe(false);
});

test("a form knows by the scheme whether a line will listen", () => {
  const endpoints = [" push://?zone=UTC", "cul:///dev/ttyUSB0", "tcp://push:4001", "serial:///dev/ttyS0", "mqtt"];
  expect(endpoints.map(willListen)).toEqual([true, true, false, false, false]);
});
