package heartbeat4j.live.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code ha plan} with real daemons: it changes nothing, and the change then does what it says. */
@LabTest
@Order(2)
@Tag("long")
class PlanIT {
  private static final String NEXT = "/etc/ha.d/next";
  private static final String NEW_RESOURCES = Cluster.RESOURCES.replace("Svc::s", "Svc::s Svc::t");

  @Test
  void aReloadAStandbyAndAFailureHappenAsPlanned() {
    try (Cluster cluster = Cluster.running("on", "monitor Svc::p", "address_lease 8")) {
      LabHost primary = cluster.primary;
      LabHost secondary = cluster.secondary;
      String haCf = secondary.read("ha.d/ha.cf");
      secondary.write("ha.d/next/authkeys", "rw-------", secondary.read("ha.d/authkeys"));
      secondary.write("ha.d/next/resource.d/Svc", "rwxr-xr-x", Cluster.serviceScript());
      secondary.write("ha.d/next/haresources", "rw-r--r--", NEW_RESOURCES);
      assertRefusals(secondary, haCf);
      secondary.write("ha.d/next/ha.cf", "rw-r--r--", haCf.replace("ha-debug", "ha-trace"));
      // Files that the daemons have not read must not affect a plan.
      cluster.lab.hosts().forEach(it -> it.write("ha.d/haresources", "rw-r--r--", NEW_RESOURCES));
      List<String> before = SvcLog.of(cluster.lab).completedCalls();

      JsonObject reload = plan(cluster, "--config", NEXT);
      JsonObject kill = plan(cluster, "--kill", "secondary");
      String standby = secondary.command("ha", "plan", "--standby", "primary").mustSucceed().text();

      assertEquals(before, SvcLog.of(cluster.lab).completedCalls());
      cluster.awaitRscStatus("local", "local");
      assertFalse(
          secondary.log("ha-log").contains(ProductText.NODE_IN_STANDBY.text()),
          cluster.lab::diagnostics);
      assertEquals(List.of("primary s start"), services(kill));
      assertTrue(standby.contains("1. primary stops Svc::p, " + Cluster.FLOATING), standby);
      assertEquals(List.of("secondary t start"), services(reload));
      assertTrue(
          reload.get("needsRestart").toString().contains("log directives"), reload::toString);

      assertHappensAsPlanned(
          cluster,
          reload,
          () -> cluster.lab.hosts().forEach(it -> it.command("ha", "reload").mustSucceed()));
      assertHappensAsPlanned(
          cluster,
          plan(cluster, "--standby", "primary"),
          () -> secondary.command("ha", "standby", "primary", "--wait").mustSucceed());
      Shell.Output stranded = secondary.command("ha", "plan", "--kill", "secondary");
      assertEquals(6, stranded.exit(), stranded.text());
      assertTrue(
          stranded.text().contains("nowhere to run: secondary is dead; primary is in standby"),
          stranded.text());
      secondary.command("ha", "online", "primary", "--wait").mustSucceed();
      cluster.awaitOwner("p", primary);
      assertHappensAsPlanned(cluster, plan(cluster, "--kill", "primary"), primary::powerCut);
    }
  }

  private static void assertRefusals(LabHost host, String haCf) {
    host.write("ha.d/next/ha.cf", "rw-r--r--", haCf + "deadtme 5\n");
    assertRefused(5, "deadtme", host.command("ha", "plan", "--config", NEXT));
    host.write("ha.d/next/ha.cf", "rw-r--r--", haCf + "node third\n");
    assertRefused(5, "the node list changed", host.command("ha", "plan", "--config", NEXT));
    assertRefused(2, "unknown node third", host.command("ha", "plan", "--kill", "third"));
  }

  private static void assertRefused(int exit, String text, Shell.Output output) {
    assertEquals(exit, output.exit(), output.text());
    assertTrue(output.text().contains(text), output.text());
  }

  /** Waits for a steady state, in which there is a plan. */
  private static JsonObject plan(Cluster cluster, String option, String value) {
    List<JsonObject> answers = new ArrayList<>();
    Await.until(
        "there is a plan",
        answers::toString,
        () -> {
          String json = cluster.secondary.command("ha", "plan", option, value, "--json").text();
          answers.add(JsonParser.parseString(json).getAsJsonObject());
          return answers.getLast().get("planned").getAsBoolean();
        });
    return answers.getLast();
  }

  private static void assertHappensAsPlanned(Cluster cluster, JsonObject plan, Runnable change) {
    List<String> expected = new ArrayList<>(SvcLog.of(cluster.lab).completedCalls());
    expected.addAll(services(plan));

    change.run();

    cluster.lab.await(
        "the planned scripts have run",
        () -> SvcLog.of(cluster.lab).completedCalls().size() >= expected.size());
    assertEquals(expected, SvcLog.of(cluster.lab).completedCalls(), plan::toString);
    JsonObject group = plan.getAsJsonArray("groups").get(0).getAsJsonObject();
    cluster.assertAddressOn(cluster.lab.host(group.get("to").getAsString()));
  }

  /** The planned calls of the test service, in the form of {@link SvcLog#completedCalls}. */
  private static List<String> services(JsonObject plan) {
    List<String> calls = new ArrayList<>();
    for (JsonElement element : plan.getAsJsonArray("steps")) {
      JsonObject step = element.getAsJsonObject();
      String call = step.get("node").getAsString() + " %s " + step.get("action").getAsString();
      step.getAsJsonArray("resources").asList().stream()
          .map(JsonElement::getAsString)
          .filter(it -> it.startsWith("Svc::"))
          .forEach(it -> calls.add(call.replace("%s", it.substring("Svc::".length()))));
    }
    return calls;
  }
}
