package heartbeat4j.live.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ClientProbe;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabSsh;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Creates and changes a cluster through a real sshd, as the manual shows, while a client pings. */
@LabTest
@Order(1)
@Tag("long")
class ClusterCommandsIT {
  private static final String VIP = "198.51.100.100";
  private static final String INIT = "ha init alice bob --yes --vip " + VIP;

  /** Whether a connection is lost at every step in turn, rather than only at the first reload. */
  private static final boolean EVERY_STEP = Boolean.getBoolean("ssh.everyStep");

  private Lab lab;
  private LabHost alice;
  private LabHost bob;

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void clusterIsCreatedAndChangedWithoutLosingItsAddress() throws IOException {
    LabSsh.need();
    LabCondition.need("script", "bsdutils");
    try (Lab hosts = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "alice", "bob", "carol", "dave")) {
      lab = hosts;
      alice = lab.host("alice");
      bob = lab.host("bob");
      LabSsh.install(lab);
      createCluster();
      ClientProbe client = ClientProbe.start(lab, VIP);
      client.awaitAnswerFrom("alice");
      alice.runInBackground("addresses", "ip", "-4", "monitor", "address");

      follow("change-the-configuration", "Apply a change");
      assertTrue(alice.holds("198.51.100.101"));
      follow("nodes-and-keys", "Rotate the key");
      interruptKeyRotation();
      follow("nodes-and-keys", "Add a node or a witness");
      follow("nodes-and-keys", "Remove a node or a witness");
      assertFalse(lab.host("carol").daemonRuns());
      applyScriptsThroughSudo();
      String add = "ha node add carol --yes";
      String remove = "ha node remove carol --yes";
      loseConnection(add, remove);
      if (EVERY_STEP) {
        loseConnection(remove, add);
        loseConnection("ha key rotate --yes", "");
        succeed(add);
        loseConnection("echo '# edit' >>/etc/ha.d/ha.cf; ha apply --yes", "");
      }
      powerOff(lab.host("carol"));
      applyAndUndoWithoutCarol();
      missChangeOfAScript(lab.host("carol"));
      powerOff(lab.host("carol"));
      assertFails("ha node add dave --yes", "ha node replace carol NEW");
      succeed("ha node replace carol dave --yes");
      assertEquals("active", bob.statusOf(lab.host("dave")));
      powerOff(lab.host("dave"));
      succeed("ha node remove dave --yes");

      client.awaitAnswerFrom("alice");
      assertEquals(List.of("alice"), client.owners());
      assertFalse(alice.log("addresses").contains("Deleted"), alice.log("addresses"));
      succeed("ha node remove alice --yes");
      client.awaitAnswerFrom("bob");
    }
  }

  private void createCluster() {
    String known = alice.read("etc/ssh/lab/known_hosts");
    alice.write("etc/ssh/lab/known_hosts", "rw-r--r--", "");
    assertFails("setsid -w " + INIT, "bob: cannot log in: Host key verification failed");
    alice.write("etc/ssh/lab/known_hosts", "rw-r--r--", known);
    assertFails(INIT.replace(" --yes", ""), "add --yes");
    // This is the address of carol.
    assertFails(INIT.replace(VIP, "198.51.100.7"), "already uses 198.51.100.7");
    assertFalse(bob.has("ha.d/authkeys"));
    if (EVERY_STEP) {
      loseConnection(
          INIT,
          "for node in bob alice; do ssh $node '"
              + Program.HEARTBEAT4J.daemon()
              + " -k; rm /etc/ha.d/[ah]*'; done");
    }
    succeed("echo y | script -qec '" + INIT.replace(" --yes", "") + "' /dev/null");
    // The other tests can starve a daemon for longer than the 3 s that ha init allows.
    succeed(
        "sed -i 's/^deadtime 3$/deadtime 15/' /etc/ha.d/ha.cf; "
            + Program.HOME.toAbsolutePath()
            + "/share/heartbeat/ha_propagate");
    assertTrue(bob.read("ha.d/ha.cf").contains("deadtime 15"));
    if (!alice.holds(VIP)) {
      succeed("ha move --wait " + VIP + " alice");
    }
  }

  /** The new ha.cf is valid on bob only together with the script that it names. */
  private void applyScriptsThroughSudo() {
    String script = "#!/bin/sh\nexit 0\n";
    alice.write("etc/site/on-change", "rwxr-xr-x", script);
    succeed("chmod 755 /etc/site; echo 'notify /etc/site/on-change' >>/etc/ha.d/ha.cf");

    succeed("SUDO_USER=" + LabSsh.OPERATOR + " ha apply --yes");

    assertEquals(script, bob.read("etc/site/on-change"));
    assertTrue(bob.log("sshd").contains("Accepted publickey for " + LabSsh.OPERATOR));
  }

  /** Like Ctrl-C, the signal goes to the process group, which includes ssh. */
  private void interruptKeyRotation() {
    String command = "ha key rotate --yes";
    Shell.Output output =
        alice.run(
            "sh",
            "-c",
            "env --default-signal=INT setsid -w sh -c 'echo $$; exec "
                + command
                + "' 2>&1 | { read group; while read line; do echo $line;"
                + " case $line in Step\\ 2*) kill -s INT -- -$group;;"
                + " esac; done; }");

    assertTrue(output.text().contains("alice has written authkeys"), output::text);
    assertTrue(output.text().contains("run the command again: " + command), output::text);
    assertTrue(bob.command("ha", "status").text().contains("run ha key rotate"));
    assertTrue(succeed(command).contains("Resuming"));
  }

  private void powerOff(LabHost host) {
    host.powerCut();
    lab.await(
        host.name() + " is dead",
        () -> Stream.of(alice, bob).allMatch(it -> it.statusOf(host).equals("dead")));
  }

  private void missChangeOfAScript(LabHost carol) {
    succeed("echo '# edit' >>/etc/site/on-change; ha apply --yes --skip-offline");

    carol.powerOn();
    carol.startDaemon();

    lab.await("all nodes report carol", () -> Stream.of(alice, carol).allMatch(this::reportsCarol));
    carol.write("etc/site/on-change", "rwxr-xr-x", alice.read("etc/site/on-change"));
    carol.command("ha", "reload").mustSucceed();
    lab.await("carol has caught up", () -> Stream.of(alice, carol).noneMatch(this::reportsCarol));
  }

  private boolean reportsCarol(LabHost host) {
    return host.command("ha", "status").text().contains("node carol is outdated");
  }

  private void applyAndUndoWithoutCarol() {
    String before = bob.read("ha.d/haresources");
    String added = "198.51.100.102";
    succeed("echo 'bob " + added + "/24/eth0' >>/etc/ha.d/haresources");

    String output = succeed("ha apply --yes --skip-offline");

    assertTrue(output.strip().endsWith("when it is back, run ha apply on alice"), output);
    assertTrue(bob.holds(added));
    succeed("ha apply --yes --skip-offline --undo");
    assertEquals(before, alice.read("ha.d/haresources"));
    assertEquals(before, bob.read("ha.d/haresources"));
    lab.await("bob has released the address", () -> !bob.holds(added));
  }

  /** Ends bob's session in the middle of the command, which must then succeed when repeated. */
  private void loseConnection(String command, String undo) {
    String launcher = bob.read("etc/ssh/lab/ha");
    for (int step = EVERY_STEP ? 1 : 2; ; step++) {
      String filter =
          "perl -pe '$| = 1; exit if /\"method\":\"(install|tryReload|enable)/"
              + " && ++$n == "
              + step
              + "'";
      bob.write("etc/ssh/lab/ha", "rwxr-xr-x", launcher.replace("exec ", filter + " | "));
      Shell.Output output = alice.run("sh", "-ec", command);
      bob.write("etc/ssh/lab/ha", "rwxr-xr-x", launcher);
      if (EVERY_STEP && output.exit() == 0) {
        return;
      }
      assertTrue(
          output.exit() == 1 && output.text().contains("bob: connection lost"), output::text);
      succeed(command);
      assertEquals(alice.read("ha.d/authkeys"), bob.read("ha.d/authkeys"));
      assertEquals(alice.read("ha.d/ha.cf"), bob.read("ha.d/ha.cf"));
      if (!EVERY_STEP) {
        return;
      }
      succeed(undo);
    }
  }

  /** Runs each command once, because a repeated change prints something else. */
  private void follow(String page, String section) throws IOException {
    for (ManualPage.Step step :
        ManualPage.read(Path.of("src/site/markdown", page + ".md")).section(section).steps()) {
      // Whether a reload has to wait depends on timing, and these hosts have no init system.
      String output =
          succeed(step.command())
              .replaceAll("\\w+: waiting for a group .*\n|; it could not be enabled.*", "");
      lab.await(
          page + " shows:\n" + output,
          () -> step.answer().isEmpty() || step.matchesOutput(withCurrentStatus(output)));
    }
  }

  /** On a busy machine, the status that a command has printed may show a passing warning. */
  private String withCurrentStatus(String output) {
    return Pattern.compile("(?s)(?<=the groups run\n\n).+?(?=\nWithout fencing|\nWith quorum|\\z)")
        .matcher(output)
        .replaceFirst(_ -> Matcher.quoteReplacement(alice.command("ha", "status").text()));
  }

  private String succeed(String command) {
    Shell.Output output = alice.run("sh", "-ec", command);
    assertEquals(0, output.exit(), () -> command + "\n" + output.text() + lab.diagnostics());
    return output.text();
  }

  private void assertFails(String command, String message) {
    Shell.Output output = alice.run("sh", "-ec", command);
    assertTrue(output.exit() == 1 && output.text().contains(message), output::text);
  }
}
