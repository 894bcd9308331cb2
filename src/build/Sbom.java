import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.StringReader;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import org.apache.commons.codec.digest.DigestUtils;

/** Completes the CycloneDX plugin's list of libraries with what Maven does not know. */
final class Sbom {
  private static final String HOME = "/usr/lib/heartbeat4j/";
  private static final Gson GSON =
      new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

  private final JsonObject bom;
  private final List<StagedTree.Entry> tree;

  private Sbom(JsonObject bom, List<StagedTree.Entry> tree) {
    this.bom = bom;
    this.tree = tree;
  }

  static void write(PackageInfo info, List<StagedTree.Entry> tree, Path libraries, Path dist)
      throws IOException {
    JsonObject bom = JsonParser.parseString(Files.readString(libraries)).getAsJsonObject();
    Sbom sbom = new Sbom(bom, tree);
    bom.getAsJsonArray("components").forEach(it -> sbom.markIfTrimmed(it.getAsJsonObject()));
    sbom.addRuntime(info);
    sbom.addTimeAndSupplier(info);
    // The plugin's number is the same for all runtimes and architectures.
    UUID serial = UUID.nameUUIDFromBytes(bom.toString().getBytes(UTF_8));
    bom.addProperty("serialNumber", "urn:uuid:" + serial);
    Files.writeString(dist.resolve(info.baseName() + ".cdx.json"), GSON.toJson(bom) + "\n");
  }

  private void markIfTrimmed(JsonObject library) {
    String jar = library.get("name").getAsString() + "-" + library.get("version").getAsString();
    Optional<byte[]> trimmed = content("lib/" + jar + "-trimmed.jar");
    if (trimmed.isPresent()) {
      library.add("hashes", hashes(trimmed.get()));
      library.add("pedigree", json("{'notes': 'A subset of the unmodified classes.'}"));
    }
  }

  private void addRuntime(PackageInfo info) throws IOException {
    Properties jdk = new Properties();
    String release = new String(content("runtime/legal/jdk-release").orElseThrow(), UTF_8);
    jdk.load(new StringReader(release.replace("\"", "")));
    String version = jdk.getProperty("JAVA_RUNTIME_VERSION", jdk.getProperty("JAVA_VERSION"));
    String purl =
        "pkg:generic/openjdk@%s?arch=%s"
            .formatted(URLEncoder.encode(version, UTF_8), info.machine());
    String component =
        """
        {
          'type': 'platform', 'bom-ref': '%1$s', 'name': 'OpenJDK', 'version': '%2$s',
          'description': 'The bundled Java runtime, in /usr/lib/heartbeat4j/runtime.',
          'scope': 'required',
          'licenses': [{'expression': 'GPL-2.0-only WITH Classpath-exception-2.0'}],
          'cpe': 'cpe:2.3:a:oracle:openjdk:%3$s:*:*:*:*:*:*:*', 'purl': '%1$s'
        }
        """;
    JsonObject runtime =
        json(component, purl, version, jdk.getProperty("JAVA_VERSION")).getAsJsonObject();
    runtime.addProperty("publisher", jdk.getProperty("IMPLEMENTOR"));
    runtime.add("components", runtimeFiles());
    bom.getAsJsonArray("components").add(runtime);

    JsonElement product =
        bom.getAsJsonObject("metadata").getAsJsonObject("component").get("bom-ref");
    JsonArray dependencies = bom.getAsJsonArray("dependencies");
    for (JsonElement dependency : dependencies) {
      if (dependency.getAsJsonObject().get("ref").equals(product)) {
        dependency.getAsJsonObject().getAsJsonArray("dependsOn").add(purl);
      }
    }
    dependencies.add(json("{'ref': '%s', 'dependsOn': []}", purl));
  }

  /** The runtime is a directory, so its files have the hashes. */
  private JsonArray runtimeFiles() {
    JsonArray files = new JsonArray();
    for (StagedTree.Entry entry : tree) {
      if (entry instanceof StagedTree.File file && file.path().startsWith(HOME + "runtime/")) {
        JsonObject component =
            json("{'type': 'file', 'name': '%s'}", file.path()).getAsJsonObject();
        component.add("hashes", hashes(file.content()));
        files.add(component);
      }
    }
    return files;
  }

  private void addTimeAndSupplier(PackageInfo info) {
    JsonObject metadata = bom.getAsJsonObject("metadata");
    metadata.addProperty("timestamp", info.time().toString());
    JsonObject supplier = new JsonObject();
    supplier.addProperty("name", info.maintainer().replaceFirst(" *<.*", ""));
    metadata.add("supplier", supplier);
  }

  private static JsonElement hashes(byte[] content) {
    return json("[{'alg': 'SHA-256', 'content': '%s'}]", DigestUtils.sha256Hex(content));
  }

  private Optional<byte[]> content(String name) {
    for (StagedTree.Entry entry : tree) {
      if (entry instanceof StagedTree.File file && file.path().equals(HOME + name)) {
        return Optional.of(file.content());
      }
    }
    return Optional.empty();
  }

  /** Gson's parser also accepts single quotes. */
  private static JsonElement json(String template, Object... values) {
    return JsonParser.parseString(template.formatted(values));
  }
}
