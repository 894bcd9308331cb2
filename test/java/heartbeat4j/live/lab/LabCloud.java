package heartbeat4j.live.lab;

import java.util.List;

/** A mock cloud with two droplets, and a web page on each host; see test/lab/Cloud.java. */
public final class LabCloud {
  public static final String RESERVED = "203.0.113.10";
  public static final String TOKEN = "lab-token";

  public static final String API = "http://198.51.100.254:8080";

  private final Lab lab;

  private LabCloud(Lab lab) {
    this.lab = lab;
  }

  public static LabCloud open(Lab lab) {
    LabCloud cloud = openAlone(lab);
    lab.hosts().forEach(cloud::openPage);
    return cloud;
  }

  /** Starts the cloud without the hosts' web servers. */
  public static LabCloud openAlone(Lab lab) {
    LabCloud cloud = new LabCloud(lab);
    List<LabHost> hosts = lab.hosts();
    lab.client()
        .runInBackground(
            "cloud.log",
            LabTool.CLOUD.command(
                "cloud", TOKEN, RESERVED, hosts.get(0).address(), hosts.get(1).address()));
    lab.await("the cloud answers", () -> cloud.show().contains("\"reserved_ip\""));
    return cloud;
  }

  /** Does what a droplet does at boot: adds the reserved IP and starts the web server. */
  public void openPage(LabHost host) {
    addAnchor(host);
    host.runInBackground("page.log", LabTool.CLOUD.command("page", host.name()));
    lab.await(
        "the page of " + host.name(),
        () -> lab.client().run("curl", "-s", "http://" + host.address()).exit() == 0);
  }

  /** Makes the host accept traffic for the reserved IP. */
  public void addAnchor(LabHost host) {
    host.run("ip", "addr", "add", RESERVED + "/32", "dev", "lo").mustSucceed();
  }

  /** The API's response that names the droplet with the reserved IP. */
  public String show() {
    return call(TOKEN, "-f", API + "/v2/reserved_ips/" + RESERVED).text();
  }

  int assignStatus(String token, String body) {
    String url = API + "/v2/reserved_ips/" + RESERVED + "/actions";
    String code = call(token, "-o", "/dev/null", "-w", "%{http_code}", "-d", body, url).line();
    return Integer.parseInt(code);
  }

  public void failNext(int calls) {
    call(TOKEN, "-f", "-X", "POST", API + "/lab/fail?" + calls).mustSucceed();
  }

  private Shell.Output call(String token, String... arguments) {
    String[] command = new String[arguments.length + 4];
    command[0] = "curl";
    command[1] = "-s";
    command[2] = "-H";
    command[3] = "Authorization: Bearer " + token;
    System.arraycopy(arguments, 0, command, 4, arguments.length);
    return lab.client().run(command);
  }
}
