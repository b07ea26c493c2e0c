/** A whole endpoint may be pasted, whatever is chosen. */
export function endpointOf(scheme: string, typed: string): string {
  const address = typed.trim();
  return /^[a-z0-9]+:\/\//.test(address) ? address : `${scheme}://${address}`;
}

/** Only a user has a password. */
export const hasBrokerUser = (endpoint: string): boolean => /^mqtts?:\/\/[^/?]+@/.test(endpoint);
