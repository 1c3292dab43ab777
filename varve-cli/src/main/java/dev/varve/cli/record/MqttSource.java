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
import com.hivemq.client.mqtt.mqtt3.exceptions.Mqtt3SubAckException;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5ClientBuilder;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5DisconnectException;
import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5SubAckException;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import com.hivemq.client.mqtt.mqtt5.message.disconnect.Mqtt5DisconnectReasonCode;
import com.hivemq.client.mqtt.mqtt5.message.subscribe.Mqtt5RetainHandling;
import dev.varve.kv.Store;
import dev.varve.mcap.sparkplug.Topic;
import dev.varve.sql.ingest.Channel;
import io.reactivex.Flowable;
import io.reactivex.disposables.Disposable;
import io.reactivex.disposables.Disposables;
import io.reactivex.schedulers.Schedulers;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Subscribes with QoS 1 in a persistent session, so that the broker keeps each message until the
/// recorder acknowledges it.
final class MqttSource implements Source {
  /// A broker need not say why it ends a connection. This many in a row that it has accepted and
  /// soon ended count as takeovers.
  private static final int RIVAL_TAKEOVERS = 10;

  private static final long RIVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int KEEP_ALIVE_SECONDS = 30;
  private static final int REFUSED = -1;
  private static final int DISCONNECT_SECONDS = 3;
  private static final long SESSION_SECONDS = TimeUnit.DAYS.toSeconds(7);

  /// The calls that differ between the versions of the protocol.
  ///
  /// @param connect returns whether the broker has kept the session
  /// @param subscribe returns the QoS that the broker grants
  private record Client(
      Flowable<?> messages,
      Supplier<CompletableFuture<Boolean>> connect,
      BiFunction<String, MqttQos, CompletableFuture<Integer>> subscribe,
      BiConsumer<String, byte[]> publish,
      Supplier<CompletableFuture<?>> disconnect) {}

  private final Subscription subscription;
  private final Inbox inbox;
  private final LargePayloads large;
  private final Topics topics;
  private final Topics latched;
  private final List<String> filters;

  /// The other topics of the Sparkplug nodes that the filters select.
  private final List<String> sparkplug;

  /// Whether the subscriptions also match topics that were not asked for.
  private final boolean widened;

  /// The filters of both kinds that the broker has not refused.
  private volatile Topics granted;

  private final Set<String> warnings = ConcurrentHashMap.newKeySet();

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
    sparkplug = subscription.binary() ? List.of() : SparkplugFilters.missingFrom(filters);
    widened = !sparkplug.isEmpty() || !subscription.topics().containsAll(filters);
    granted = new Topics(Stream.concat(filters.stream(), sparkplug.stream()).toList());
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
                .thenApply(this::checkSession),
        (topic, qos) ->
            mqtt.subscribeWith()
                .topicFilter(topic)
                .qos(qos)
                .retainHandling(Mqtt5RetainHandling.SEND_IF_SUBSCRIPTION_DOES_NOT_EXIST)
                .send()
                .thenApply(reply -> reply.getReasonCodes().getFirst().getCode()),
        (topic, payload) -> {
          var _ = mqtt.publishWith().topic(topic).payload(payload).send();
        },
        mqtt::disconnect);
  }

  private boolean checkSession(Mqtt5ConnAck reply) {
    long seconds = reply.getSessionExpiryInterval().orElse(SESSION_SECONDS);
    if (seconds < SESSION_SECONDS) {
      warnOnce(
          "the broker keeps the session for only %d seconds; messages are lost in a longer outage"
              .formatted(seconds));
    }
    return reply.isSessionPresent();
  }

  private void warnOnce(String text) {
    if (warnings.add(text)) {
      Tally.warn(text);
    }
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
        (topic, qos) ->
            mqtt.subscribeWith()
                .topicFilter(topic)
                .qos(qos)
                .send()
                .thenApply(reply -> reply.getReturnCodes().getFirst().getCode()),
        (topic, payload) -> {
          var _ = mqtt.publishWith().topic(topic).payload(payload).send();
        },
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
    boolean isNode = Topic.parse(named) != null;
    if (!content.fits() || !(wanted || isNode)) {
      if (wanted) {
        inbox.skip(content.size());
      }
      if (isNode) {
        inbox.noteLoss();
      }
      acknowledgement.run();
      return;
    }
    Feed feed =
        !latched.patterns().isEmpty() && latched.matches(named)
            ? feed(named, qos)
            : feeds.computeIfAbsent(qos, _ -> feed("", qos));
    boolean once = qos == MqttQos.AT_MOST_ONCE || !wanted;
    if (once) {
      acknowledgement.run(); // This lets the client forget the message.
    }
    Message message =
        new Message(
            named,
            Message.now(),
            content.view(0, content.size()),
            content.detach(),
            feed,
            once ? null : loop.counted(acknowledgement));
    try {
      if (wanted) {
        inbox.put(message);
      } else {
        inbox.overhear(message);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void receive(Runnable connected) throws IOException, InterruptedException {
    lost = new CompletableFuture<>();
    long began = System.nanoTime();
    boolean accepted = false;
    inbox.noteLoss();
    try {
      listen();
      if (!client.connect().get().get()) {
        listen();
        if (hadSession) {
          Tally.warn("the broker has lost the session, and any messages that it held for it");
        }
      }
      hadSession = true;
      subscribeAll();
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

  /// A filter that the broker refuses does not stop the others.
  private void subscribeAll() throws ExecutionException, InterruptedException {
    List<String> taken = new ArrayList<>();
    List<String> refused = new ArrayList<>();
    for (String filter : filters) {
      int qos = subscribe(filter, MqttQos.AT_LEAST_ONCE);
      (qos == REFUSED ? refused : taken).add(filter);
      if (qos == 0) {
        warnOnce(
            "the broker grants only QoS 0 for "
                + filter
                + ", so messages are lost, without a count, while the recorder is down or slow");
      }
    }
    if (taken.isEmpty()) {
      throw new ExecutionException(new IOException("the broker refuses every subscription"));
    }
    refused.forEach(filter ->
        warnOnce("the broker refuses the subscription " + filter + ", which is not recorded"));
    for (String filter : sparkplug) {
      if (subscribe(filter, MqttQos.AT_MOST_ONCE) != REFUSED) {
        taken.add(filter);
      }
    }
    granted = new Topics(List.copyOf(taken));
  }

  /// Returns the granted QoS, or [#REFUSED].
  private int subscribe(String filter, MqttQos qos)
      throws ExecutionException, InterruptedException {
    CompletableFuture<Integer> reply = client.subscribe().apply(filter, qos);
    try {
      // In a persistent session, a subscription would wait for the next connection.
      CompletableFuture.anyOf(reply, lost).get();
      return reply.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Mqtt5SubAckException
          || e.getCause() instanceof Mqtt3SubAckException) {
        return REFUSED;
      }
      throw e;
    }
  }

  @Override
  public boolean receives(String filter) {
    return granted.matchesExactly(filter);
  }

  @Override
  public void publish(String topic, byte[] payload) {
    client.publish().accept(topic, payload);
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
