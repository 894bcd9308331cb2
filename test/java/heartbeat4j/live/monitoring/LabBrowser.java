package heartbeat4j.live.monitoring;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Headless Chromium on a lab host, controlled through WebDriver; it ends with that host. */
final class LabBrowser {
  private static final String DRIVER = "http://127.0.0.1:9515";
  private static final String HOME = "/var/lib/heartbeat/browser";
  private static final List<String> OPTIONS =
      List.of(
          "--headless",
          // Chromium's sandbox does not run as root.
          "--no-sandbox",
          "--disable-gpu",
          "--disable-dev-shm-usage",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-extensions",
          "--no-proxy-server",
          "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
          "--hide-scrollbars",
          "--user-data-dir=" + HOME + "/profile");

  private final LabHost host;
  private final String session;

  LabBrowser(Lab lab, LabHost host) {
    this.host = host;
    host.run("mkdir", "-p", HOME).mustSucceed();
    host.runInBackground(
        "chromedriver", "env", "HOME=" + HOME, "TMPDIR=" + HOME, "chromedriver", "--port=9515");
    lab.await(
        "chromedriver listens", () -> host.run("curl", "-sfm30", DRIVER + "/status").exit() == 0);
    Map<String, ?> options = Map.of("goog:chromeOptions", Map.of("args", OPTIONS));
    JsonElement created = post("/session", Map.of("capabilities", Map.of("alwaysMatch", options)));
    session = "/session/" + created.getAsJsonObject().get("sessionId").getAsString();
  }

  private JsonElement post(String path, Map<String, ?> body) {
    JsonElement value = send(path, body);
    assertFalse(value.isJsonObject() && value.getAsJsonObject().has("error"), value::toString);
    return value;
  }

  private JsonElement send(String path, Map<String, ?> body) {
    String answer =
        host.run(
                "curl",
                "-sSm120",
                "-H",
                "Content-Type: application/json",
                "--data-binary",
                new Gson().toJson(body),
                DRIVER + path)
            .mustSucceed()
            .text();
    return JsonParser.parseString(answer).getAsJsonObject().get("value");
  }

  private JsonElement devTools(String command, Map<String, ?> parameters) {
    return post(session + "/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
  }

  void disableScripts() {
    devTools("Emulation.setScriptExecutionDisabled", Map.of("value", true));
  }

  void open(String url) {
    post(session + "/url", Map.of("url", url));
  }

  /** The value of a JavaScript expression in the page, as a string; empty during a reload. */
  String evaluate(String expression) {
    Map<String, ?> script =
        Map.of("script", "return String(" + expression + ")", "args", List.of());
    JsonElement value = send(session + "/execute/sync", script);
    return value.isJsonPrimitive() ? value.getAsString() : "";
  }

  /** The visible text, with single spaces. */
  String text() {
    return evaluate("document.body.innerText").replaceAll("\\s+", " ");
  }

  /** Sets the size of the window and the colour scheme, light or dark. */
  void display(int width, int height, String scheme) {
    devTools(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    devTools(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  void screenshot(Path file) throws IOException {
    JsonElement image = devTools("Page.captureScreenshot", Map.of());
    Files.write(
        file, Base64.getDecoder().decode(image.getAsJsonObject().get("data").getAsString()));
  }
}
