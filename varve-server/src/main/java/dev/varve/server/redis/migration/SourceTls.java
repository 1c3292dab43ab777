package dev.varve.server.redis.migration;

import dev.varve.server.config.ServerConfig;
import dev.varve.server.config.Setting;
import dev.varve.server.socket.ClientTls;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// Encrypts the connection to a followed server. The files are read for each connection.
final class SourceTls {
  private SourceTls() {}

  /// Completes a handshake in which the source proves that it is `host`.
  static Socket secure(Socket plain, String host, ServerConfig config) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context(config).getSocketFactory().createSocket(plain, host, plain.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    try {
      socket.startHandshake();
    } catch (IOException e) {
      throw new IOException("the TLS handshake failed: " + e.getMessage(), e);
    }
    return socket;
  }

  private static SSLContext context(ServerConfig config) throws IOException {
    Path authorities = config.path(Setting.TLS_CA_CERT_FILE);
    Path certificate = config.path(Setting.TLS_CLIENT_CERT_FILE);
    Path key = config.path(Setting.TLS_CLIENT_KEY_FILE);
    if ((certificate == null) != (key == null)) {
      throw new IOException("set both tls-client-cert-file and tls-client-key-file, or neither");
    }
    return ClientTls.context(authorities, certificate, key);
  }
}
