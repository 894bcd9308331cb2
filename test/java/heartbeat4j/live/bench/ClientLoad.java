package heartbeat4j.live.bench;

import heartbeat4j.live.bench.ReconnectingClients.Report;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** An {@link AnswerServer} on each host of a lab, and its clients at the switch. */
final class ClientLoad implements AutoCloseable {
  static final int FIRST_PORT = 7000;

  /**
   * More connections get further processes and ports, because the descriptors of a process and the
   * ephemeral ports for one destination are limited.
   */
  private static final int CONNECTIONS_PER_PORT = 10_000;

  /** The range for 100,000 connections, in the syntax of iptables. */
  static final String PORTS = FIRST_PORT + ":" + (FIRST_PORT + 9);

  private final Lab lab;
  private final int connections;
  private final int ports;
  private final List<LabProcess> servers = new ArrayList<>();
  private final List<LabProcess> clients = new ArrayList<>();

  /** Starts the servers for that many connections. */
  ClientLoad(Lab lab, int connections) throws IOException {
    this.lab = lab;
    this.connections = connections;
    this.ports = Math.ceilDiv(connections, CONNECTIONS_PER_PORT);
    for (LabHost host : lab.hosts()) {
      host.run("sysctl", "net.core.somaxconn=" + AnswerServer.BACKLOG).mustSucceed();
      for (int i = 0; i < ports; i++) {
        int number = lab.hosts().indexOf(host);
        servers.add(new LabProcess(lab, host, AnswerServer.class, FIRST_PORT + i, number));
      }
    }
    for (LabProcess server : servers) {
      server.awaitReady();
    }
  }

  /** Returns when each client has its first answer. */
  void connect(String address, int busy) throws IOException {
    for (int i = 0; i < ports; i++) {
      // These shares add up to the number of connections.
      int count = (connections + i) / ports;
      clients.add(
          new LabProcess(
              lab,
              lab.client(),
              ReconnectingClients.class,
              address,
              FIRST_PORT + i,
              count,
              i == 0 ? busy : 0));
    }
    for (LabProcess client : clients) {
      client.awaitReady();
    }
  }

  boolean haveAllRecovered() throws IOException {
    for (LabProcess client : clients) {
      if (!client.hasReported()) {
        return false;
      }
    }
    return true;
  }

  /** Ends the clients, and returns what each has seen. */
  List<Report> finishClients() throws IOException {
    List<Report> reports =
        finish(clients).stream()
            .filter(line -> !line.equals(ReconnectingClients.RECOVERED))
            .map(Report::parse)
            .toList();
    if (reports.size() != connections) {
      throw new AssertionError(reports.size() + " reports of " + connections + " clients");
    }
    return reports;
  }

  private static List<String> finish(List<LabProcess> processes) throws IOException {
    for (LabProcess process : processes) {
      process.closeInput();
    }
    List<String> lines = new ArrayList<>();
    for (LabProcess process : processes) {
      lines.addAll(process.finish());
    }
    processes.clear();
    return lines;
  }

  @Override
  public void close() throws IOException {
    finish(clients);
    // The server of a host without power has been killed; any other output is a failure.
    finish(servers).stream().filter(it -> !it.contains("Killed")).forEach(System.out::println);
  }
}
