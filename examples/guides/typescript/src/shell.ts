// Calls the guides' code: reads one command per line, and prints one line for each.
import { createInterface } from "node:readline";
import { Miso } from "@miso/sdk";
import { latest, post } from "./activity-feed.js";
import { addPoints, rankOf, topTen } from "./leaderboard.js";
import { allow } from "./rate-limiter.js";
import { SessionStore } from "./session-store.js";
import { SharedConfiguration } from "./shared-configuration.js";
import { inStock, restock, sell } from "./stock.js";
import { allow as allowStrictly, refill } from "./strict-limiter.js";
import { countVisitors, visit } from "./unique-visitors.js";

type Command = (...words: string[]) => unknown;

const miso = await Miso.connect({ connectTimeoutMs: 60_000 });
const sessions = new SessionStore(miso.statefulObject("sessions"));
const requests = miso.statefulObject("requests");
const quotas = miso.statefulObject("quotas");
const game = miso.statefulObject("game");
const feeds = miso.statefulObject("feeds");
const visitors = miso.statefulObject("visitors");
const shop = miso.statefulObject("shop");
const configuration = new SharedConfiguration(miso.statefulObject("settings"));
const settings = new Map<string, string>();

const toMs = (seconds: string): number => Number(seconds) * 1_000;

const commands = new Map<string, Command>([
  ["log-in", (token, user, idle) => sessions.logIn(token, user, toMs(idle))],
  ["user", async (token, idle) => (await sessions.userOf(token, toMs(idle))) ?? "none"],
  ["log-out", (token) => sessions.logOut(token)],
  ["allow", (client, now) => allow(requests, client, new Date(toMs(now)))],
  ["refill", (client, limit) => refill(quotas, client, Number(limit))],
  ["allow-strictly", (client) => allowStrictly(quotas, client)],
  ["add-points", (player, points) => addPoints(game, player, Number(points))],
  ["top-ten", async () => (await topTen(game)).map(({ member, score }) => `${member}=${score}`).join(" ")],
  ["rank", async (player) => (await rankOf(game, player)) ?? "none"],
  ["post", (user, event) => post(feeds, user, event)],
  ["latest", async (user, count) => (await latest(feeds, user, Number(count))).join(" ")],
  ["visit", (day, visitor) => visit(visitors, day, visitor)],
  ["visitors", (day) => countVisitors(visitors, day)],
  ["restock", (item, amount) => restock(shop, item, Number(amount))],
  ["sell", (item, amount) => sell(shop, item, Number(amount))],
  ["in-stock", (item) => inStock(shop, item)],
  ["publish", (key, value) => configuration.publish(key, value)],
  ["follow", (key) => void configuration.follow(key, (value) => settings.set(key, value ?? "none"))],
  ["setting", (key) => settings.get(key) ?? "unknown"],
  ["sync", async (objectId) => (await miso.statefulObject(objectId).sync()).acknowledged.length],
]);

for await (const line of createInterface({ input: process.stdin })) {
  const [name, ...words] = line.trim().split(/ +/);
  const command = commands.get(name);
  if (command?.length === words.length) {
    console.log("%s", (await command(...words)) ?? "ok");
  } else {
    console.log("unknown command, or wrong number of arguments");
  }
}
await miso.close();
