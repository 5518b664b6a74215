import { defineHandler, SynodClient } from '@synod/client';

const client = new SynodClient();
const double = defineHandler('next-double', { queue: 'next' });

export async function POST(request) {
  return Response.json(await client.submit(double.job(await request.json())));
}
