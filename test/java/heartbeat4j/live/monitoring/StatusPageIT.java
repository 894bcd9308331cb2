package heartbeat4j.live.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status page of a real daemon in Chromium; writes screenshots to target. */
@LabTest
@Order(2)
@Tag("long")
class StatusPageIT {
  private static final String WARNING = "WARNING";
  private static final String URL = "http://127.0.0.1:9694/";
  private static final String FILTER = "getComputedStyle(document.querySelector('main')).filter";
  private static final String GREY = "grayscale(1)";
  private static final String PASSWORD = "hunter2";
  private static final String MARKUP = "<img>&amp";

  /** Prints its arguments. */
  private static final String DATABASE =
      """
      #!/bin/sh
      echo "connecting with $1" >&2
      case $2 in
      start) sleep 0.3; touch /run/db-$1 ;;
      stop) rm -f /run/db-$1 ;;
      status) [ -e /run/db-$1 ] && echo running || { echo stopped; exit 3; } ;;
      esac
      """;

  private static final String RESOURCES =
      """
      primary %s/24/eth0 Database::%s Svc::p director
      secondary Svc::s
      """
          .formatted(Cluster.FLOATING, PASSWORD);

  private static final String BALANCER =
      """
      virtual = %s:80
          real = 198.51.100.21:80 masq 2
          real = 198.51.100.22:80 masq 1
          checktype = on
      """
          .formatted(Cluster.FLOATING);

  @Test
  void openPageFollowsAFailoverAndTurnsGreyWithoutItsDaemon() throws IOException {
    LabCondition.need("chromium", "chromium");
    LabCondition.need("chromedriver", "chromium-driver");
    try (Cluster cluster =
        Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "metrics 127.0.0.1:9694")) {
      Lab lab = cluster.lab;
      LabHost host = cluster.secondary;
      for (LabHost each : lab.hosts()) {
        each.write("ha.d/haresources", "rw-r--r--", RESOURCES);
        each.write("ha.d/resource.d/Database", "rwxr-xr-x", DATABASE);
        each.write("ha.d/ldirectord.cf", "rw-r--r--", BALANCER);
      }
      // Before the daemons, so that the load of its startup delays no heartbeat.
      LabBrowser browser = new LabBrowser(lab, host);
      cluster.startAndAwaitGroups();
      browser.open(URL);
      await(lab, browser, "OK 2 of 2 nodes", Cluster.FLOATING + " running primary");
      await(
          lab,
          browser,
          "linux-ha as seen by secondary",
          "Database (monitor: none), Svc (monitor: none), director");
      assertEquals("true", browser.evaluate("window.notReloaded = true"));

      cluster.primary.powerCut();

      await(
          lab,
          browser,
          WARNING,
          "node primary is dead",
          "Next: check the power",
          Cluster.FLOATING + " running secondary",
          "198.51.100.21:80 in 2",
          "last heartbeat from primary",
          "node primary declared dead",
          "started Database in",
          "group " + Cluster.FLOATING + " is running");
      takeScreenshots(browser);
      assertNamesStayText(lab, host, browser);

      host.pause();
      awaitUnknown(lab, browser);
      browser.display(1100, 990, "light");
      browser.screenshot(Path.of("target/status-page-stale.png"));
      host.resume();
      awaitCurrent(lab, browser);
      host.kill();
      awaitUnknown(lab, browser);
      assertEquals("true", browser.evaluate("window.notReloaded"));

      host.startDaemon();
      awaitCurrent(lab, browser);
      assertWorksWithoutScripts(lab, browser);
    }
  }

  private static void assertWorksWithoutScripts(Lab lab, LabBrowser browser) {
    browser.disableScripts();
    browser.open(URL);
    await(lab, browser, "started Database in");
    // Skips the wait for an overdue refresh.
    String overdue = "(document.getAnimations().forEach(it => it.finish()), " + FILTER + ")";
    lab.await("the data is grey", () -> browser.evaluate(overdue).equals(GREY));
    // Only the refresh can restore its colours.
    awaitCurrent(lab, browser);
  }

  private static void await(Lab lab, LabBrowser browser, String... texts) {
    for (String text : texts) {
      lab.await("the page shows " + text, () -> browser.text().contains(text));
    }
  }

  private static void awaitUnknown(Lab lab, LabBrowser browser) {
    await(lab, browser, "UNKNOWN", "The state below is", " s old", "Recent moves");
    assertEquals(GREY, browser.evaluate(FILTER));
    assertTrue(browser.evaluate("document.title").startsWith("UNKNOWN"));
  }

  private static void awaitCurrent(Lab lab, LabBrowser browser) {
    lab.await(
        "the data is current",
        () -> browser.evaluate(FILTER).equals("none") && !browser.text().contains("UNKNOWN"));
  }

  private static void takeScreenshots(LabBrowser browser) throws IOException {
    for (String scheme : new String[] {"light", "dark"}) {
      browser.display(1100, 990, scheme);
      browser.screenshot(Path.of("target/status-page-" + scheme + ".png"));
    }
    browser.display(375, 1300, "light");
    browser.screenshot(Path.of("target/status-page-phone.png"));
    assertEquals("375", browser.evaluate("document.documentElement.scrollWidth"));
  }

  private static void assertNamesStayText(Lab lab, LabHost host, LabBrowser browser) {
    host.write("ha.d/resource.d/" + MARKUP, "rwxr-xr-x", DATABASE);
    host.write(
        "ha.d/haresources",
        "rw-r--r--",
        RESOURCES + "secondary " + MARKUP + "::" + PASSWORD + "b\n");
    host.command("ha", "reload").mustSucceed();
    await(lab, browser, MARKUP);
    assertEquals("0", browser.evaluate("document.images.length"));
    String served = host.run("curl", "-sim30", URL).mustSucceed().text();
    assertTrue(served.contains("Content-Security-Policy: default-src 'none'"), served);
    assertFalse(served.contains(PASSWORD), served);
    assertFalse(browser.evaluate("document.documentElement.outerHTML").contains(PASSWORD));
  }
}
