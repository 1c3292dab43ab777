package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.hivemq.client.mqtt.MqttClient;
import com.hivemq.client.mqtt.MqttClientBuilder;
import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.datatypes.MqttTopic;
import com.hivemq.client.mqtt.exceptions.ConnectionClosedException;
import com.hivemq.client.mqtt.exceptions.MqttSessionExpiredException;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import dev.varve.kv.Store;
import dev.varve.sql.ingest.Channel;
import io.reactivex.Flowable;
import io.reactivex.disposables.Disposable;
import io.reactivex.disposables.Disposables;
import io.reactivex.schedulers.Schedulers;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Subscribes with QoS 1 in a persistent session, so that the broker keeps each message until the
/// recorder acknowledges it.
final class MqttSource implements Source {
  /// A broker need not say why it ends a connection. This many in a row that it has accepted and
  /// soon ended count as takeovers.
  private static final int RIVAL_TAKEOVERS = 10;

  private static final long RIVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int KEEP_ALIVE_SECONDS = 30;
  private static final int DISCONNECT_SECONDS = 3;
  private static final long SESSION_SECONDS = TimeUnit.DAYS.toSeconds(7);

  /// The calls that differ between the versions of the protocol.
  ///
  /// @param connect returns whether the broker has kept the session
  private record Client(
      Flowable<?> messages,
      Supplier<CompletableFuture<Boolean>> connect,
      Function<String, CompletableFuture<?>> subscribe,
      Function<String, CompletableFuture<?>> unsubscribe,
      Supplier<CompletableFuture<?>> disconnect) {}

  private final Subscription subscription;
  private final Inbox inbox;
  private final LargePayloads large;
  private final Topics topics;
  private final Topics latched;
  private final List<String> filters;

  /// Whether the filters also match topics that were not asked for.
  private final boolean widened;

  private final Map<MqttQos, Feed> feeds = new EnumMap<>(MqttQos.class);
  private final MqttLoop loop;
  private final MqttClientBuilder builder;

  /// Null if the user has named the session.
  private final @Nullable MqttSession session;

  private String name;
  private volatile Client client;
  private int takeovers;
  private Disposable listening = Disposables.empty();
  private boolean hadSession;
  private volatile CompletableFuture<Void> lost = new CompletableFuture<>();

  MqttSource(Subscription subscription, Store store, @Nullable Path directory, Inbox inbox) {
    String given = subscription.clientId();
    session = given == null ? new MqttSession(store, directory, subscription.topics()) : null;
    name = given != null ? given : requireNonNull(session).open();
    this.subscription = subscription;
    this.inbox = inbox;
    large = new LargePayloads(subscription.mqtt5(), inbox);
    topics = new Topics(subscription.topics());
    latched = new Topics(subscription.latched());
    filters = topics.disjoint();
    widened = !subscription.topics().containsAll(filters);
    URI address = subscription.address();
    boolean tls = address.getScheme().equals("mqtts");
    MqttClientBuilder builder =
        MqttClient.builder()
            .serverHost(address.getHost())
            .serverPort(address.getPort() >= 0 ? address.getPort() : tls ? 8883 : 1883)
            .addDisconnectedListener(context -> lost.completeExceptionally(context.getCause()));
    if (tls) {
      Path trusted = subscription.trusted();
      builder =
          builder
              .sslConfig()
              .trustManagerFactory(trusted == null ? null : Trust.managers(trusted))
              .keyManagerFactory(Trust.identity(subscription))
              .applySslConfig();
    }
    loop = new MqttLoop(large);
    this.builder =
        builder
            .executorConfig()
            .nettyExecutor(loop)
            .applicationScheduler(Schedulers.from(Runnable::run))
            .applyExecutorConfig();
    client = newClient();
  }

  private Client newClient() {
    MqttClientBuilder named = builder.identifier(name);
    return subscription.mqtt5()
        ? version5(named.useMqttVersion5())
        : version3(named.useMqttVersion3());
  }

  /// Clones of a disk image cannot know that they are copies. They share a session, and the broker
  /// ends each one's connection when the other connects.
  private void noteLoss(@Nullable Throwable cause, long lastedNanos) {
    boolean ended = cause instanceof ConnectionClosedException && lastedNanos < RIVAL_NANOS;
    takeovers =
        cause instanceof Mqtt5DisconnectException disconnect
                && disconnect.getMqttMessage().getReasonCode()
                    == Mqtt5DisconnectReasonCode.SESSION_TAKEN_OVER
            ? RIVAL_TAKEOVERS
            : ended ? takeovers + 1 : 0;
    if (takeovers >= RIVAL_TAKEOVERS) {
      takeovers = 0;
      Tally.warn(
          "another client uses the MQTT session "
              + name
              + ", and has taken some of its messages; "
              + (session == null ? "give each its own client id" : "starting a new session"));
      if (session != null) {
        name = session.renew();
        client = newClient();
        hadSession = false;
      }
    }
  }

  private byte[] password() {
    return requireNonNullElse(subscription.password(), "").getBytes(UTF_8);
  }

  /// Sets no receive maximum. Mosquitto 2.0 exceeds one under load, and the client then
  /// disconnects.
  private Client version5(Mqtt5ClientBuilder builder) {
    String user = subscription.user();
    Mqtt5AsyncClient mqtt =
        (user == null
                ? builder
                : builder.simpleAuth().username(user).password(password()).applySimpleAuth())
            .buildAsync();
    return new Client(
        mqtt.toRx()
            .publishes(MqttGlobalPublishFilter.ALL, true)
            .doOnNext(each ->
                accept(each.getTopic(), each.getPayload(), each.getQos(), each::acknowledge)),
        () ->
            mqtt.connectWith()
                .cleanStart(false)
                .sessionExpiryInterval(SESSION_SECONDS)
                .keepAlive(KEEP_ALIVE_SECONDS)
                .send()
                .thenApply(reply -> reply.isSessionPresent()),
        topic ->
            mqtt.subscribeWith()
                .topicFilter(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .retainHandling(Mqtt5RetainHandling.SEND_IF_SUBSCRIPTION_DOES_NOT_EXIST)
                .send(),
        topic -> mqtt.unsubscribeWith().topicFilter(topic).send(),
        mqtt::disconnect);
  }

  private Client version3(Mqtt3ClientBuilder builder) {
    String user = subscription.user();
    Mqtt3AsyncClient mqtt =
        (user == null
                ? builder
                : builder.simpleAuth().username(user).password(password()).applySimpleAuth())
            .buildAsync();
    return new Client(
        mqtt.toRx()
            .publishes(MqttGlobalPublishFilter.ALL, true)
            .doOnNext(each ->
                accept(each.getTopic(), each.getPayload(), each.getQos(), each::acknowledge)),
        () ->
            mqtt.connectWith()
                .cleanSession(false)
                .keepAlive(KEEP_ALIVE_SECONDS)
                .send()
                .thenApply(reply -> reply.isSessionPresent()),
        topic -> mqtt.subscribeWith().topicFilter(topic).qos(MqttQos.AT_LEAST_ONCE).send(),
        topic -> mqtt.unsubscribeWith().topicFilter(topic).send(),
        mqtt::disconnect);
  }

  private Feed feed(String topic, MqttQos qos) {
    return Feed.of(
        subscription,
        new Channel(
            topic,
            subscription.binary() ? "" : "json",
            "",
            "",
            "",
            Map.of("qos", Integer.toString(qos.getCode()))),
        Feed.JSON);
  }

  /// Runs on the event loop, and blocks it while the inbox is full. The client's own queue would be
  /// bounded only by a number of messages, and would drop some without a count.
  private void accept(
      MqttTopic topic, Optional<ByteBuffer> payload, MqttQos qos, Runnable acknowledgement)
      throws IOException {
    try (Frame content = large.resolve(payload.orElseGet(() -> ByteBuffer.allocate(0)))) {
      accept(topic, content, qos, acknowledgement);
    }
  }

  private void accept(MqttTopic topic, Frame content, MqttQos qos, Runnable acknowledgement)
      throws IOException {
    String named = topic.toString();
    boolean wanted = !widened || topics.matchesExactly(named);
    if (!content.fits() || !wanted) {
      if (wanted) {
        inbox.skip(content.size());
      }
      acknowledgement.run();
      return;
    }
    Feed feed =
        !latched.patterns().isEmpty() && latched.matches(named)
            ? feed(named, qos)
            : feeds.computeIfAbsent(qos, _ -> feed("", qos));
    boolean once = qos == MqttQos.AT_MOST_ONCE;
    if (once) {
      acknowledgement.run(); // This sends nothing, and lets the client forget the message.
    }
    try {
      inbox.put(
          new Message(
              named,
              Message.now(),
              content.view(0, content.size()),
              content.detach(),
              feed,
              once ? null : loop.counted(acknowledgement)));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void receive(Runnable connected) throws IOException, InterruptedException {
    lost = new CompletableFuture<>();
    long began = System.nanoTime();
    boolean accepted = false;
    try {
      listen();
      if (!client.connect().get().get()) {
        listen();
        if (hadSession) {
          Tally.warn("the broker has lost the session, and any messages that it held for it");
        }
      }
      hadSession = true;

      for (String topic : filters) {
        CompletableFuture<?> subscribed = client.subscribe().apply(topic);
        // In a persistent session, a subscription would wait for the next connection.
        CompletableFuture.anyOf(subscribed, lost).get();
      }
      // The broker's session may have a subscription for a pattern that another one covers.
      for (String topic : subscription.topics()) {
        if (!filters.contains(topic)) {
          CompletableFuture.anyOf(client.unsubscribe().apply(topic), lost).get();
        }
      }
      accepted = true;
      connected.run();
      lost.get();
    } catch (ExecutionException e) {
      long lasted = System.nanoTime() - began;
      disconnect();
      noteLoss(accepted ? e.getCause() : null, lasted);
      throw new IOException(e.getCause());
    }
  }

  /// Replaces the listener, while no message can arrive. The client removes it when a session ends,
  /// and then acknowledges every message without passing it on.
  private void listen() {
    listening.dispose();
    listening =
        client
            .messages()
            .subscribe(
                _ -> {},
                error -> {
                  if (!(error instanceof MqttSessionExpiredException)) {
                    lost.completeExceptionally(error);
                  }
                });
  }

  private void disconnect() throws InterruptedException {
    try {
      client.disconnect().get().get(DISCONNECT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException _) {
      // It is not connected, or the broker does not read.
    }
  }

  @Override
  public void close() {
    try {
      disconnect();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
