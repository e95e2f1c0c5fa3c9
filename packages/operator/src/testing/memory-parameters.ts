import { type AwsAnswers, named } from './aws-clients.js';

/** The responses of a fake SSM that keeps its parameters in `parameters`, by name. */
export function answerSsm(
  parameters: Map<string, { Value: string; LastModifiedDate: Date }>,
  now: () => Date,
): AwsAnswers {
  const where = (test: (name: string) => boolean): object => ({
    Parameters: [...parameters].flatMap(([Name, one]) => (test(Name) ? [{ Name, ...one }] : [])),
  });
  return {
    PutParameterCommand: ({ Name, Value, Overwrite }: { Name: string; Value: string; Overwrite: boolean }) =>
      parameters.has(Name) && !Overwrite
        ? named('ParameterAlreadyExists', Name)
        : parameters.set(Name, { Value, LastModifiedDate: now() }),
    GetParametersCommand: ({ Names }: { Names: string[] }) => where((name) => Names.includes(name)),
    GetParametersByPathCommand: ({ Path }: { Path: string }) => where((name) => name.startsWith(`${Path}/`)),
    DeleteParametersCommand: ({ Names }: { Names: string[] }) => Names.map((one) => parameters.delete(one)),
  };
}
