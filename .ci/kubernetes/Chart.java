import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the script {@code chart} does: {@code DEPLOY OUT [--write]}. */
final class Chart {

  private static final String OLDEST_KUBERNETES = "1.26.0";
  private static final String HEADER = "# Rendered from deploy/helm/miso by .ci/kubernetes/chart --write: change it there.\n";
  private static final Pattern SOURCE = Pattern.compile("(?m)^---\n# Source: miso/templates/(.+)\n");

  /** Values that have to be refused, and what the refusal has to name. */
  private static final Map<String, String> REFUSED = Map.ofEntries(
      Map.entry("{security: {open: true}, failover: [jobs]}", "at least three"),
      Map.entry("{security: {open: true}, voters: [a, b, c], witness: d}", "one of the voters"),
      Map.entry("{security: {open: true}, voters: [a, b, c], storage: {volume: emptyDir}}", "remember its votes"),
      Map.entry("triggers: {definitions: {a: {function: f, keys: k, url: 'http://f'}}}", "triggers.existingSecret"),
      Map.entry("triggers: {existingSecret: s, definitions: {a: {function: f, url: 'http://f'}}}", "/triggers/definitions/a"),
      Map.entry("{triggers: {existingSecret: s}, env: {MISO_TRIGGER_SECRET: x}}", "env.MISO_TRIGGER_SECRET"),
      Map.entry("netwrk: pod", "netwrk"),
      Map.entry("network: hots", "/network"),
      Map.entry("storage: {volume: pvc}", "/storage/volume"),
      Map.entry("storage: {path: data}", "/storage/path"),
      Map.entry("ports: {grpc: \"5001\"}", "/ports/grpc"),
      Map.entry("ports: {direct: 0}", "/ports/direct"),
      Map.entry("redis: {port: 0}", "/redis/port"),
      Map.entry("env: {MISO_REDIS_PORT: \"6379\"}", "env.MISO_REDIS_PORT"),
      Map.entry("env: {MISO_MIDDLEWARE_REPLICATION_DELAY_MS: 5}", "/env/MISO_MIDDLEWARE_REPLICATION_DELAY_MS"),
      Map.entry("env: {MISO_GRPC_PORT: \"5002\"}", "env.MISO_GRPC_PORT"),
      Map.entry("security: {openTo: [everybody]}", "/security/openTo/0"),
      Map.entry("security: {open: false}", "security.existingSecret"),
      Map.entry("security: {certManager: {issuerRef: {name: ca}}}", "security.functionKeys"),
      Map.entry("{image: {tag: 0.2.0}, security: {existingSecret: files, revoked: a1}}", "0.3.0 or later"),
      Map.entry("site: {name: shop/17}", "/site/name"),
      Map.entry("site: {name: shop, prefixes: ['a,b']}", "/site/prefixes/0"),
      Map.entry("site: {uplinks: ['hub:443']}", "set site.name"),
      Map.entry("{site: {name: shop}, env: {MISO_SITE: ship}}", "env.MISO_SITE"),
      Map.entry("{site: {name: shop, uplinks: ['hub:443']}, security: {functionKeys: k, certManager: {issuerRef: {name: ca}}}}", "needs limits"),
      Map.entry("security: {certManager: {permit: 'write='}}", "/security/certManager/permit"),
      Map.entry("hub: {enabled: true}", "sites must authenticate"),
      Map.entry("{hub: {enabled: true}, security: {existingSecret: files, openTo: [peers]}}", "sites must authenticate"),
      Map.entry("{hub: {enabled: true, type: NodePort, sourceRanges: [192.0.2.0/24]}, security: {existingSecret: files}}", "hub.sourceRanges"),
      Map.entry("tolerations: [{operater: Exists}]", "/tolerations/0"),
      Map.entry("serviceMonitor: {interval: 15}", "/serviceMonitor/interval"),
      Map.entry("{network: host, networkPolicy: {enabled: true}}", "networkPolicy.enabled"));

  private final Path chart;
  private final Path manifests;
  private final Path out;
  private final List<String> faults = new ArrayList<>();

  private Chart(Path deploy, Path out) {
    this.chart = deploy.resolve("helm/miso").toAbsolutePath().normalize();
    this.manifests = deploy.resolve("k8s");
    this.out = out.toAbsolutePath();
  }

  public static void main(String[] args) throws IOException {
    Chart checked = new Chart(Path.of(args[0]), Path.of(args[1]));
    checked.lint();
    checked.variants();
    checked.refusals();
    checked.securityFiles();
    checked.redisPort();
    checked.sitesAndTriggers();
    checked.warning();
    checked.archive();
    checked.manifests(args.length > 2 && args[2].equals("--write"));
    checked.faults.forEach(System.err::println);
    System.exit(checked.faults.isEmpty() ? 0 : 1);
  }

  private void lint() {
    LintResult result = new Helm(chart).lint().strict().call();
    if (result.isFailed()) {
      faults.addAll(result.getMessages());
    }
  }

  private void variants() throws IOException {
    for (Path values : files(chart.resolve("ci"))) {
      String name = values.getFileName().toString().replace("-values.yaml", ".yaml");
      Files.writeString(out.resolve(name), template(chart).withValuesFile(values).call());
    }
    for (Path values : files(chart.resolve("examples"))) {
      Files.writeString(out.resolve(values.getFileName()), template(chart).withValuesFile(values).call());
    }
  }

  private void refusals() throws IOException {
    Path values = out.resolve("refused.values");
    for (Map.Entry<String, String> refused : REFUSED.entrySet()) {
      Files.writeString(values, refused.getKey());
      String said = "nothing";
      try {
        template(chart).withValuesFile(values).call();
      } catch (IllegalStateException e) {
        said = e.getMessage();
      }
      if (!said.contains(refused.getValue())) {
        faults.add("'" + refused.getKey() + "' should be refused with " + refused.getValue() + "; Helm says " + said);
      }
    }
    Files.delete(values);
  }

  /** Kubernetes lets a later source of a projected volume replace the files of an earlier one. */
  private void securityFiles() throws IOException {
    String rendered = Files.readString(out.resolve("cert-manager.yaml"));
    for (String item : List.of("key: revoked\\s+path: revoked.d/", "key: trusted-cas.pem\\s+path: ca.d/", "\\n  trusted-cas.pem: ", "\\n  revoked: ")) {
      if (!Pattern.compile(item).matcher(rendered).find()) {
        faults.add("the chart must add its CAs and revocations to the Secret's, but nothing matches " + item);
      }
    }
  }

  private void redisPort() throws IOException {
    String rendered = Files.readString(out.resolve("redis.yaml"));
    for (String item : List.of("MISO_REDIS_PORT\\s+value: \"6379\"", "MISO_REDIS_FUNCTION\\s+value: \"shop\"", "name: redis\\s+containerPort: 6379",
        "port: 6379\\s+targetPort: redis", "- port: redis", "MISO_REDIS_TLS_KEY", "secretName: redis-tls")) {
      if (!Pattern.compile(item).matcher(rendered).find()) {
        faults.add("the node, the Service and the network policy must have the Redis port, but nothing matches " + item);
      }
    }
  }

  private void sitesAndTriggers() throws IOException {
    Map<String, List<String>> expected = Map.of(
        "triggers.yaml", List.of("MISO_TRIGGERS\\s+value: .*shop-\\*:sales", "secretKeyRef:\\s+name: \"trigger-secret\"", "configMap:\\s+name: \"receiver-ca\""),
        "hub.yaml", List.of("type: LoadBalancer", "ports:\\s+- name: uplinks\\s+port: 443\\s+targetPort: peers\\s+protocol: TCP\\s+---", "- ports:\\s+- port: peers"),
        "site.yaml", List.of("MISO_SITE\\s+value: \"shop-17\"", "MISO_UPLINKS\\s+value: \"hub.example.com:443\"", "MISO_SITE_PREFIXES\\s+value: \"shop-17/,catalog/\"",
            "MISO_SITE_FUNCTIONS\\s+value: \"orders\"", "MISO_UPLINK_BANDWIDTH\\s+value: \"64 KiB\"", "MISO_UPLINK_INTERVAL\\s+value: \"1 s\""),
        "site-cert-manager.yaml", List.of("uris:\\s+- \"miso-site://miso/shop-17\\?read=catalog/&write=shop-17/\"\\s+usages", "MISO_UPLINK_BANDWIDTH\\s+value: \"1048576\""));
    for (Map.Entry<String, List<String>> variant : expected.entrySet()) {
      String rendered = Files.readString(out.resolve(variant.getKey()));
      for (String item : variant.getValue()) {
        if (!Pattern.compile(item).matcher(rendered).find()) {
          faults.add("nothing in " + variant.getKey() + " matches " + item);
        }
      }
    }
  }

  private void warning() {
    String notes = new Helm(chart).install().withName("miso").clientOnly().dryRun().withKubeVersion(OLDEST_KUBERNETES)
        .set("security.open", true)
        .set("storage.volume", "emptyDir").call().getOutput();
    if (!notes.contains("WARNING: storage.volume is emptyDir")) {
      faults.add("no warning of emptyDir in the notes:\n" + notes);
    }
  }

  private void archive() throws IOException {
    new Helm(chart).packageIt().withDestination(out).call();
    for (Path archive : files(out)) {
      if (archive.toString().endsWith(".tgz") && !template(archive).call().equals(template(chart).call())) {
        faults.add(archive + " renders something else than the folder");
      }
    }
  }

  private void manifests(boolean write) throws IOException {
    Map<String, String> rendered = new TreeMap<>();
    String all = template(chart).set("createNamespace", true).call();
    Matcher source = SOURCE.matcher(all);
    for (boolean more = source.find(); more; ) {
      String name = source.group(1);
      int from = source.end();
      more = source.find();
      rendered.put(name, HEADER + all.substring(from, more ? source.start() : all.length()).strip() + "\n");
    }
    for (Path file : files(manifests)) {
      String name = file.getFileName().toString();
      if (name.endsWith(".yaml") && !name.equals("kustomization.yaml") && !rendered.containsKey(name)) {
        faults.add(file + " is not in the chart");
      }
    }
    for (Map.Entry<String, String> manifest : rendered.entrySet()) {
      Path file = manifests.resolve(manifest.getKey());
      if (write) {
        Files.writeString(file, manifest.getValue());
      } else if (!Files.exists(file) || !Files.readString(file).equals(manifest.getValue())) {
        faults.add(file + " is not what the chart renders; run .ci/kubernetes/chart --write");
      }
    }
  }

  private static TemplateCommand template(Path chart) {
    // As it was before there were certificates; values in files win.
    return new Helm(chart).template().withName("miso").withNamespace("miso").withKubeVersion(OLDEST_KUBERNETES)
        .withValuesFile(Path.of("open.values"));
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
