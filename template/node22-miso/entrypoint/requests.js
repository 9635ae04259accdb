"use strict";

const { BodyTooLarge, readEvent } = require("./event");

/** The handler's second argument. It has the same methods as in OpenFaaS's own Node.js templates. */
class Context {
  /**
   * @param {import("@miso/sdk").Miso} miso
   * @param {(error: unknown, value?: unknown) => void} callback
   */
  constructor(miso, callback) {
    this.miso = miso;
    this.statefulObject = miso.statefulObject();
    this.callback = callback;
    this.statusCode = 0;
    this.headerValues = {};
  }

  /** @param {number} [code] */
  status(code) {
    if (code === undefined) {
      return this.statusCode || 200;
    }
    this.statusCode = code;
    return this;
  }

  /** @param {Record<string, string>} [values] */
  headers(values) {
    if (values === undefined) {
      return this.headerValues;
    }
    this.headerValues = values;
    return this;
  }

  /** @param {unknown} [value] */
  succeed(value) {
    this.callback(undefined, value);
  }

  /** @param {unknown} value */
  fail(value) {
    this.callback(value ?? new Error("the function failed"));
  }
}

/**
 * Returns a request listener that calls the function's handler. Its promise never rejects, because an unhandled rejection would end the process.
 *
 * @param {(event: object, context: Context, callback: (error: unknown, value?: unknown) => void) => unknown} handler
 * @param {import("@miso/sdk").Miso} miso
 * @param {number} maxBodyBytes
 * @returns {(request: import("node:http").IncomingMessage, response: import("node:http").ServerResponse) => Promise<void>}
 */
exports.answering = (handler, miso, maxBodyBytes) => async (request, response) => {
  try {
    const { status, headers, value } = await call(handler, await readEvent(request, maxBodyBytes), miso);
    send(response, status, headers, value);
  } catch (error) {
    if (error instanceof BodyTooLarge) {
      send(response, 413, { Connection: "close" }, `${error.message}\n`);
    } else if (!request.complete) {
      console.error(`The caller aborted the request before the end of its body: ${error.message}`);
      response.destroy();
    } else {
      // For example, the handler's result has an invalid header or cannot be converted to JSON.
      console.error(error);
      response.getHeaderNames().forEach((name) => response.removeHeader(name));
      send(response, 500, {}, "the function failed\n");
    }
  }
};

/**
 * Calls the handler and returns its response. If the handler fails, returns an error response.
 *
 * @param {Function} handler
 * @param {object} event
 * @param {import("@miso/sdk").Miso} miso
 */
async function call(handler, event, miso) {
  let context;
  try {
    const value = await new Promise((resolve, reject) => {
      const callback = (error, answer) => (error ? reject(error) : resolve(answer));
      context = new Context(miso, callback);
      Promise.resolve()
        .then(() => handler(event, context, callback))
        // A handler that declares the callback parameter may call it after it has returned.
        .then((answer) => answer === undefined && handler.length > 2 ? undefined : resolve(answer), reject);
    });
    return { status: context.status(), headers: context.headers(), value };
  } catch (error) {
    console.error(error);
    const isUnavailable = error?.name === "Unavailable";
    const value = typeof error === "string" ? error : isUnavailable ? "the function's state cannot be reached\n" : "the function failed\n";
    return { status: context.statusCode || (isUnavailable ? 503 : 500), headers: context.headers(), value };
  }
}

/**
 * Sends a response. If an argument is invalid, throws before anything is sent.
 *
 * @param {import("node:http").ServerResponse} response
 * @param {number} status
 * @param {Record<string, string | string[]>} headers
 * @param {unknown} value
 */
function send(response, status, headers, value) {
  const isPlain = value === undefined || typeof value === "string" || value instanceof Uint8Array;
  const body = (isPlain ? value : JSON.stringify(value)) ?? "";
  if (!isPlain) {
    response.setHeader("Content-Type", "application/json");
  }
  for (const [name, text] of Object.entries(headers ?? {})) {
    response.setHeader(name, Array.isArray(text) ? text.map(encodeHeader) : encodeHeader(text));
  }
  // With a string as the body, Node.js would encode the headers a second time.
  response.writeHead(status).end(typeof body === "string" ? Buffer.from(body) : body);
}

/** Node.js sends each character of a header as one byte, so this returns one character per byte of UTF-8. */
function encodeHeader(value) {
  return typeof value === "string" ? Buffer.from(value).toString("latin1") : value;
}
