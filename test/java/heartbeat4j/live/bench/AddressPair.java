package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Fault;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A running pair of one product with one virtual IP; all products have the same detection time. */
sealed interface AddressPair {
  /** keepalived cannot detect a failure in fewer than 3.6 of its intervals. */
  Trial TIMING = Trial.of(Trial.Course.POWER_CUT, 500, 1);

  Duration DETECTION_TIME = Duration.ofMillis(TIMING.deadtimeMillis());
  String ADDRESS = TIMING.virtualIps().getFirst();

  /** Builds and starts the pair of the product that test/bench/clients.sh calls by that name. */
  static AddressPair start(String product) throws IOException {
    return switch (product) {
      case "heartbeat4j" -> Daemons.start(Product.HEARTBEAT4J);
      case "keepalived" -> Daemons.start(Product.KEEPALIVED);
      case "heartbeat3" -> Daemons.start(Product.HEARTBEAT);
      case "pacemaker" -> Pacemaker.start();
      default -> throw new IllegalArgumentException("unknown product " + product);
    };
  }

  Lab lab();

  /** The host that has the address at the start of each trial. */
  LabHost owner();

  default LabHost standby() {
    return lab().hosts().get(1 - lab().hosts().indexOf(owner()));
  }

  /** Runs the operator's command for a planned move to the standby. */
  void move();

  /** Undoes {@link #move}. */
  void moveBack();

  /** Boots the owner after a power cut, and returns the address to it. */
  void boot();

  /** Whether both nodes are online and no transition is in progress. */
  boolean isIdle();

  default void awaitReady() {
    lab()
        .await(
            this + " is idle with the address on " + owner().name(),
            () -> owner().holds(ADDRESS) && !standby().holds(ADDRESS) && isIdle());
  }

  /** The pair of a {@link Product}, whose address fails back by itself. */
  record Daemons(Product product, Lab lab) implements AddressPair {
    static Daemons start(Product product) {
      Lab lab = product.build(TIMING.settings());
      lab.hosts().forEach(LabHost::startDaemon);
      return new Daemons(product, lab);
    }

    @Override
    public LabHost owner() {
      return lab.hosts().getFirst();
    }

    @Override
    public void move() {
      product.handOver(owner());
    }

    @Override
    public void moveBack() {
      lab.await("the move has ended", () -> product == Product.KEEPALIVED || isIdle());
      product.takeBack(owner());
    }

    @Override
    public void boot() {
      Fault.POWER.repair(owner());
    }

    @Override
    public boolean isIdle() {
      return product.isStable(lab);
    }

    @Override
    public String toString() {
      return product.toString();
    }
  }

  /** Pacemaker with the group that the documentation of portblock shows. */
  record Pacemaker(PacemakerManager manager, Lab lab, LabHost owner) implements AddressPair {
    /** Each monitor of "unblock" saves the connections; the agent suggests 10 s. */
    private static final String PORTBLOCK =
        """
        <primitive id="%1$s" class="ocf" provider="heartbeat" type="portblock">
          <instance_attributes id="%1$s-parameters">
            <nvpair id="%1$s-action" name="action" value="%1$s"/>
            <nvpair id="%1$s-protocol" name="protocol" value="%2$s"/>
            <nvpair id="%1$s-ip" name="ip" value="%3$s"/>
            <nvpair id="%1$s-ports" name="portno" value="%4$s"/>
            <nvpair id="%1$s-directory" name="tickle_dir" value="%5$s"/>
          </instance_attributes>
          <operations><op id="%1$s-op" name="monitor" interval="%6$s"/></operations>
        </primitive>
        """;

    static Pacemaker start() throws IOException {
      Lab lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob");
      // Both hosts see the lab's directory.
      Path shared = Files.createDirectory(lab.directory().resolve("tickle"));
      // These versions list a rule's protocol by number, and the agent must find its rule by that.
      String version = lab.host("alice").run("iptables", "-V").mustSucceed().line();
      String tcp = version.matches(".* v1\\.8\\.(9|10) .*") ? "6" : "tcp";
      String resources =
          PORTBLOCK.formatted("block", tcp, ADDRESS, ClientLoad.PORTS, "", "10s")
              + PacemakerManager.ADDRESS_RESOURCE.formatted(ADDRESS)
              + PORTBLOCK.formatted("unblock", tcp, ADDRESS, ClientLoad.PORTS, shared, "1s");
      // Corosync waits for the token, and then 1.2 times as long for a consensus.
      long token = Math.round(DETECTION_TIME.toMillis() / 2.2);
      PacemakerManager manager = new PacemakerManager();
      return new Pacemaker(
          manager, lab, manager.startCluster(lab, "token: " + token, resources, ADDRESS));
    }

    @Override
    public void move() {
      manager.move(owner, standby());
    }

    @Override
    public void moveBack() {
      manager.move(standby(), owner);
      manager.finishMove(owner);
    }

    @Override
    public void boot() {
      owner.powerOn();
      manager.startNode(owner);
      lab.await("Pacemaker has both nodes", this::isIdle);
      moveBack();
    }

    @Override
    public boolean isIdle() {
      return manager.isIdle(lab);
    }

    @Override
    public String toString() {
      return "Pacemaker with portblock";
    }
  }
}
