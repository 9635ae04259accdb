package io.miso.node.socket;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/** Binds a Unix socket. */
final class SocketFile {

  private SocketFile() {}

  /** Replaces a socket that a killed node left, but no other file. Any user may connect, because a connection needs a ticket. */
  static ServerSocketChannel bind(Path path, int backlog) throws IOException {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(path);
    if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
          .isOther()) {
        throw new BindException("the file exists and is not a socket");
      }
      if (isServed(address)) {
        throw new BindException("another process listens there");
      }
      Files.delete(path);
    }
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      server.bind(address, backlog);
      if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
      }
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  private static boolean isServed(UnixDomainSocketAddress address) throws IOException {
    try {
      SocketChannel.open(address).close();
      return true;
    } catch (ConnectException refused) {
      return false;
    }
  }
}
