import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.server.log.remote.storage.*;

/** Remote storage for Apache Kafka in a folder. The plug-ins on Maven Central do not run on 4.4. */
public class FolderStorage implements RemoteStorageManager {
  private Path root;

  public void configure(Map<String, ?> configs) {
    root = Path.of((String) configs.get("root"));
  }

  private Path path(RemoteLogSegmentMetadata segment, Object part) {
    return root.resolve(segment.remoteLogSegmentId().id() + "." + part);
  }

  public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data)
      throws RemoteStorageException {
    try {
      Files.copy(data.logSegment(), path(segment, "log"));
      Files.copy(data.offsetIndex(), path(segment, IndexType.OFFSET));
      Files.copy(data.timeIndex(), path(segment, IndexType.TIMESTAMP));
      Files.copy(data.producerSnapshotIndex(), path(segment, IndexType.PRODUCER_SNAPSHOT));
      if (data.transactionIndex().isPresent()) Files.copy(data.transactionIndex().get(), path(segment, IndexType.TRANSACTION));
      byte[] epochs = new byte[data.leaderEpochIndex().remaining()];
      data.leaderEpochIndex().duplicate().get(epochs);
      Files.write(path(segment, IndexType.LEADER_EPOCH), epochs);
      return Optional.empty();
    } catch (IOException error) {
      throw new RemoteStorageException(error);
    }
  }

  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
    return open(path(segment, "log"), start);
  }

  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end) throws RemoteStorageException {
    return open(path(segment, "log"), start);
  }

  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
    return open(path(segment, type), 0);
  }

  private InputStream open(Path path, int start) throws RemoteStorageException {
    try {
      byte[] bytes = Files.readAllBytes(path);
      return new ByteArrayInputStream(bytes, start, bytes.length - start);
    } catch (IOException error) {
      throw new RemoteResourceNotFoundException(error);
    }
  }

  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) {}

  public void close() {}
}
