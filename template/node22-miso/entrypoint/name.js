"use strict";

const VARIABLES = ["MISO_FUNCTION_NAME", "OPENFAAS_NAME", "K_SERVICE"];

/** A pod of a Deployment: the Deployment's name, a template hash, and five random characters. */
const POD = /^(.+)-[a-z0-9]+-[a-z0-9]{5}$/;

/** Kubernetes truncates pod names to this length, so a name this long may be incomplete. */
const LONGEST_POD = 63;

const CONTAINER = /^[0-9a-f]{12}$/;

/**
 * Returns the function's name from a variable, or else from the host name: the pod's name on Kubernetes, the function's name on faasd. Instances with the same
 * name share their state.
 *
 * @param {Record<string, string | undefined>} environment
 * @param {string} host
 * @returns {string}
 */
exports.functionName = (environment, host) => {
  const named = VARIABLES.map((variable) => environment[variable]?.trim()).find(Boolean);
  const pod = host.length < LONGEST_POD ? POD.exec(host)?.[1] : undefined;
  const derived = environment.KUBERNETES_SERVICE_HOST ? pod : CONTAINER.test(host) ? undefined : host;
  const name = named ?? derived;
  if (!name) {
    throw new Error(`cannot derive the function's name from the host name '${host}'; set MISO_FUNCTION_NAME`);
  }
  return name;
};
