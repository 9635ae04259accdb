"use strict";

const { isUtf8 } = require("node:buffer");
const { parse } = require("node:querystring");

class BodyTooLarge extends Error {
  /** @param {number} maxBodyBytes */
  constructor(maxBodyBytes) {
    super(`the request body is larger than ${maxBodyBytes} bytes (MAX_BODY_BYTES)`);
  }
}
exports.BodyTooLarge = BodyTooLarge;

/**
 * Reads a request into the handler's first argument. Rejects if the body is too large or the caller aborts it.
 *
 * @param {import("node:http").IncomingMessage} request
 * @param {number} maxBodyBytes
 */
exports.readEvent = async (request, maxBodyBytes) => {
  const bytes = await readBody(request, maxBodyBytes);
  const headers = Object.fromEntries(
    Object.entries(request.headers).map(([name, text]) => [name, Array.isArray(text) ? text.map(decodeHeader) : decodeHeader(text)]),
  );
  const { pathname, searchParams } = urlOf(request.url);
  return { body: parseBody(bytes, headers["content-type"] ?? ""), headers, method: request.method, query: Object.fromEntries(searchParams), path: pathname };
};

/**
 * @param {import("node:http").IncomingMessage} request
 * @param {number} maxBodyBytes
 */
async function readBody(request, maxBodyBytes) {
  if (Number(request.headers["content-length"]) > maxBodyBytes) {
    throw new BodyTooLarge(maxBodyBytes);
  }
  const chunks = [];
  let length = 0;
  // Keep the connection open on an early exit, so that the caller receives the 413.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    length += chunk.length;
    if (length > maxBodyBytes) {
      throw new BodyTooLarge(maxBodyBytes);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** @param {string} target the request target, with one character per byte */
function urlOf(target) {
  const escaped = target.replace(/[\x80-\xff]/g, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`);
  // Resolving "//a/b" against a base URL would turn "a" into the host.
  return escaped.startsWith("/") ? new URL(`http://function${escaped}`) : new URL(escaped, "http://function");
}

/**
 * Decodes a header value as UTF-8 if it is valid UTF-8, and as Latin-1 otherwise.
 *
 * @param {string} text one character per byte
 */
function decodeHeader(text) {
  const bytes = Buffer.from(text, "latin1");
  return isUtf8(bytes) ? bytes.toString() : text;
}

/**
 * @param {Buffer} bytes
 * @param {string} contentType
 */
function parseBody(bytes, contentType) {
  if (process.env.RAW_BODY === "true") {
    return bytes;
  }
  const text = bytes.toString();
  const type = contentType.toLowerCase();
  if (type.startsWith("application/x-www-form-urlencoded")) {
    return { ...parse(text) };
  }
  try {
    return type.startsWith("application/json") ? JSON.parse(text) : text;
  } catch {
    return text; // the handler receives invalid JSON as text
  }
}
