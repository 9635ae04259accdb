"use strict";

// The handler that requests.mjs expects.
module.exports = async (event, context) => {
  switch (event.path) {
    case "/throw":
      throw new Error("as requested");
    case "/invalid-header":
      return context.headers({ "X-Name": "two\r\nX-Injected: lines" }).succeed("unsent");
    case "/invalid-body":
      return { count: 1n };
    default:
      console.log(`handled ${event.path}`);
      context.headers({ "X-Name": event.headers["x-name"] ?? "none", "content-type": "text/x-echo" });
      return [decodeURIComponent(event.path), event.query.name ?? "", event.headers["x-name"] ?? "", event.headers["x-forwarded-for"] ?? "", event.body];
  }
};
