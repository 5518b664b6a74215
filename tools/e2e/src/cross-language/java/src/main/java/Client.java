import com.google.protobuf.ByteString;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
// Users' programs import these names, which any Java option in the protos would change.
import synod.v1.JobOuterClass.HandlerTask;
import synod.v1.JobOuterClass.Job;
import synod.v1.JobOuterClass.JobSpec;
import synod.v1.JobServiceGrpc;
import synod.v1.JobServiceOuterClass.GetJobRequest;
import synod.v1.JobServiceOuterClass.SubmitJobRequest;

/** Takes a coordinator's address and a text, runs the handler `echo`, and prints the job's state and result. */
public class Client {
  public static void main(String[] args) {
    var headers = new Metadata();
    headers.put(Metadata.Key.of("synod-known-fields", Metadata.ASCII_STRING_MARSHALLER), "ValueRef.sha256");
    var channel = ManagedChannelBuilder.forTarget(args[0]).usePlaintext().build();
    var jobs = JobServiceGrpc.newBlockingStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .withDeadlineAfter(2, TimeUnit.MINUTES);

    var task = HandlerTask.newBuilder().setHandler("echo").setPayload(ByteString.copyFromUtf8(args[1]));
    var submission = SubmitJobRequest.newBuilder()
        .setSpec(JobSpec.newBuilder().setHandler(task))
        .setIdempotencyKey("synod-auto-" + UUID.randomUUID());
    var jobId = jobs.submitJob(submission.build()).getJobId();

    Job job;
    do {
      job = jobs.getJob(GetJobRequest.newBuilder().setJobId(jobId).setWaitMs(5_000).build()).getJob();
    } while (!isFinished(job));
    System.out.println(job.getState() + " " + job.getAttempts(job.getAttemptsCount() - 1).getResult().toStringUtf8());
    channel.shutdownNow();
  }

  private static boolean isFinished(Job job) {
    return switch (job.getState()) {
      case JOB_STATE_SUCCEEDED, JOB_STATE_FAILED, JOB_STATE_CANCELLED, JOB_STATE_EXPIRED -> true;
      default -> false;
    };
  }
}
