// Fields, types and enumerations of the manifests, those in deploy/k8s and those that the chart renders with the values in its folders ci and examples.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { parse, parseAllDocuments } from "yaml";

const root = fileURLToPath(new URL("../../", import.meta.url));
const manifests = root + "deploy/k8s/";
const rendered = root + ".ci/kubernetes/target/"; // by .ci/kubernetes/chart

function read(file) {
  return parse(readFileSync(manifests + file, "utf8"), { strict: true, uniqueKeys: true });
}

// Whoever reads the copy leaves the paths of what was not read.
function watched(value, path, unread) {
  if (value === null || typeof value !== "object") {
    return value;
  }
  const copy = Array.isArray(value) ? [] : {};
  for (const [key, inner] of Object.entries(value)) {
    const field = `${path}.${key}`;
    unread.add(field);
    const seen = watched(inner, field, unread);
    Object.defineProperty(copy, key, {
      enumerable: true,
      get() {
        unread.delete(field);
        return seen;
      },
    });
  }
  return copy;
}

// Schemas of what is no part of Kubernetes itself.
const packages = {
  "cert-manager.io": "@kubernetes-models/cert-manager",
  "monitoring.coreos.com": "@kubernetes-models/prometheus-operator",
};

async function check(manifest) {
  const models = await import(`${packages[manifest.apiVersion.split("/")[0]] ?? "kubernetes-models"}/${manifest.apiVersion}`);
  const Kind = models[manifest.kind];
  assert.ok(Kind, `no schema for ${manifest.apiVersion} ${manifest.kind}`);
  // The schema takes any further field, but looks only at those that it knows.
  const unread = new Set();
  Kind.prototype.validate.call(watched(manifest, manifest.kind, unread));
  assert.deepEqual([...unread], [], "unknown fields");
}

const files = readdirSync(manifests).filter((file) => file.endsWith(".yaml") && file !== "kustomization.yaml");
const variants = readdirSync(rendered).filter((file) => file.endsWith(".yaml"));

test("there are manifests and variants", () => assert.ok(files.length > 0 && variants.length > 0));

test("the kustomization lists all manifests", () => assert.deepEqual(read("kustomization.yaml").resources.sort(), files.sort()));

for (const file of files) {
  test(`${file} fits the schema`, () => check(read(file)));
}

function documents(variant) {
  return parseAllDocuments(readFileSync(rendered + variant, "utf8"), { strict: true, uniqueKeys: true }).map((document) => {
    assert.deepEqual(document.errors, []);
    return document.toJS();
  });
}

for (const variant of variants) {
  for (const manifest of documents(variant)) {
    test(`${variant}: ${manifest.kind} ${manifest.metadata.name} fits the schema`, () => check(manifest));
  }
}

test("chart and application have the version of the build", () => {
  const version = readFileSync(root + "pom.xml", "utf8").match(/<version>(.+?)<\/version>/)[1];
  const chart = parse(readFileSync(root + "deploy/helm/miso/Chart.yaml", "utf8"));
  assert.deepEqual([chart.version, chart.appVersion], [version, version]);
});

const mistakes = {
  "daemonset.yaml": {
    "a missing selector": (m) => delete m.spec.selector,
    "a container without a name": (m) => delete m.spec.template.spec.containers[0].name,
    "an unknown pull policy": (m) => (m.spec.template.spec.containers[0].imagePullPolicy = "Sometimes"),
    "a probe without a port": (m) => delete m.spec.template.spec.containers[0].readinessProbe.httpGet.port,
    "a port that is text": (m) => (m.spec.template.spec.containers[0].ports[0].containerPort = "5001"),
    "an unknown update strategy": (m) => (m.spec.updateStrategy.type = "Rolling"),
    "an unknown field of the pod": (m) => (m.spec.template.spec.hostNetwrk = true),
    "an unknown field of a probe": (m) => (m.spec.template.spec.containers[0].readinessProbe.httpGet.pth = "/ready"),
  },
  "service.yaml": {
    "an unknown traffic policy": (m) => (m.spec.internalTrafficPolicy = "Node"),
    "a port without a number": (m) => delete m.spec.ports[0].port,
  },
};

for (const [file, changes] of Object.entries(mistakes)) {
  for (const [name, change] of Object.entries(changes)) {
    test(`${file}: ${name} is refused`, async () => {
      const manifest = read(file);
      change(manifest);
      await assert.rejects(check(manifest));
    });
  }
}
