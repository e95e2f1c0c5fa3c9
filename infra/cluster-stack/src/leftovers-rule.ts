/**
 * The state bucket's lifecycle rule that removes expired delete markers and the parts of unfinished uploads, which S3 otherwise keeps
 * forever. It covers only the clusters' records, because an imported bucket may hold other data. No upload of Moult takes a week.
 * https://docs.aws.amazon.com/AmazonS3/latest/userguide/lifecycle-configuration-examples.html
 */
export const leftoversRule = { id: 'moult-leftovers', prefix: 'moult/', uploadDays: 7 } as const;
